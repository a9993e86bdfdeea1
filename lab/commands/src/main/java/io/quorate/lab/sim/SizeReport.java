package io.quorate.lab.sim;

import io.quorate.simulation.lab.SizeSimulation;
import io.quorate.simulation.lab.SizeSimulation.Costs;
import io.quorate.simulation.lab.SizeSimulation.Phase;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The output of {@code quorate sim --nodes}. */
final class SizeReport {
  private SizeReport() {}

  /** Returns the costs as lines of text: the idle node, then a table of the other phases. */
  static List<String> lines(int nodes, SizeSimulation.Measurement measured) {
    List<String> lines = new ArrayList<>();
    Costs idle = measured.costs().get(Phase.IDLE);
    if (idle != null) {
      double seconds = idle.seconds();
      String text =
          String.format(
              Locale.ROOT,
              """
              An idle node, one of %,d:
                CPU        %.2f %% of a core
                heap       %.1f MB
                allocates  %,.0f kB/s
                sends      %,.0f messages/s, %,.1f kB/s; the busiest node %,.0f messages/s

              """,
              nodes,
              idle.cpuMillis() / seconds / 10,
              measured.heapBytes() / 1e6,
              idle.allocatedBytes() / seconds / 1e3,
              idle.messages() / seconds,
              idle.sentBytes() / seconds / 1e3,
              idle.busiestMessages() / seconds);
      lines.addAll(text.lines().toList());
    }
    lines.add("The phases, in simulated time, with the average costs of a node:");
    lines.add(
        "  phase             time (s)   CPU (ms)   messages   sent (kB)   messages of the busiest");
    measured
        .costs()
        .forEach((phase, costs) ->
            lines.add(
                String.format(
                    Locale.ROOT,
                    "  %-15s %,10.2f %,10.1f %,10.0f %,11.0f %,25d",
                    name(phase).replace('_', ' '),
                    costs.seconds(),
                    costs.cpuMillis(),
                    costs.messages(),
                    costs.sentBytes() / 1e3,
                    costs.busiestMessages())));
    lines.add("");
    return lines;
  }

  /** Returns the costs as members of a JSON object. */
  static Map<String, Object> json(SizeSimulation.Measurement measured) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("heap_bytes", measured.heapBytes());
    measured.costs().forEach((phase, costs) -> json.put(name(phase), costs));
    return json;
  }

  private static String name(Phase phase) {
    return phase.name().toLowerCase(Locale.ROOT);
  }
}
