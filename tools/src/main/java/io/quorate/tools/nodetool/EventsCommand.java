package io.quorate.tools.nodetool;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.ClusterAnswers.MissingNode;
import io.quorate.admin.api.HistoryAnswers;
import io.quorate.admin.api.HistoryAnswers.Event;
import io.quorate.tools.cli.TextTable;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nodetool events}: the last events of the cluster, the newest one last. */
@Command(name = "events", description = "Lists recent restarts, elections and other events.")
final class EventsCommand extends NodeToolCommand {
  @Option(
      names = "--kind",
      description = "only node, election, membership, schema, backup or problem")
  private String kind = "";

  @Option(
      names = {"-n", "--count"},
      description = "the number of events, at most 1000 (default: ${DEFAULT-VALUE})")
  private int count = 50;

  @Parameters(arity = "0..1", paramLabel = "TEXT", description = "only events with this text")
  private String text = "";

  /** The answer of {@code /v1/cluster/events}. */
  private record Events(int nodes, int answered, List<MissingNode> missing, List<Event> result) {}

  @Override
  public Integer call() {
    AdminRoute<?> request =
        HistoryAnswers.EVENTS.with("kind", kind).with("text", text).with("count", count);
    return show(request.ofCluster().as(Events.class), EventsCommand::report);
  }

  private static String report(Events events) {
    DateTimeFormatter time =
        DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT)
            .withZone(ZoneId.systemDefault());
    TextTable table = new TextTable("Time", "Kind", "Event");
    for (Event event : events.result().reversed()) {
      table.row(time.format(Instant.ofEpochMilli(event.atMillis())), event.kind(), text(event));
    }
    StringBuilder out =
        new StringBuilder(events.result().isEmpty() ? "no events\n" : table.toString());
    if (events.answered() < events.nodes()) {
      out.append("\nfrom %d of %d nodes\n".formatted(events.answered(), events.nodes()));
      events
          .missing()
          .forEach(each -> out.append("  " + each.node().brief() + ": " + each.why() + "\n"));
    }
    return out.toString();
  }

  /** The text of a problem does not name the nodes that have it. */
  private static String text(Event event) {
    int more = event.seenBy().size() - 1;
    if (!event.kind().equals("problem") || more < 0) {
      return event.text();
    }
    return event.text()
        + ", seen by "
        + event.seenBy().getFirst().brief()
        + (more > 0 ? " and others" : "");
  }
}
