package io.quorate.tools;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** If this breaks, nobody can measure a large cluster, or a script cannot read the figures. */
class SimCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int sim(String options) {
    Logger log = (Logger) LoggerFactory.getLogger("io.quorate");
    Level level = log.getLevel();
    try {
      return Quorate.commandLine()
          .setOut(new PrintWriter(out))
          .setErr(new PrintWriter(err))
          .execute(("sim --seed 2 " + options).split(" "));
    } finally {
      log.setLevel(level);
    }
  }

  @Test
  void theCostsOfANodeArePrintedAsJsonAndTheProgressApart() throws IOException {
    assertThat(sim("--nodes 5 -o JSON")).isZero();

    assertThat(JSON.std.mapFrom(out.toString()))
        .containsEntry("ok", true)
        .containsEntry("nodes", 5)
        .containsKeys("heap_bytes", "idle", "add_ten_nodes");
    assertThat(err.toString()).contains("add ten nodes");
  }

  @Test
  void tooFewNodesAndAScenarioAreRefused() {
    assertThat(sim("--nodes 4")).isEqualTo(1);
    assertThat(sim("--nodes 5 --scenario STEADY")).isEqualTo(1);

    assertThat(err.toString()).contains("--nodes must be at least 5", "cannot be combined");
  }
}
