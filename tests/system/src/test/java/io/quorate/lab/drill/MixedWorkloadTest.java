package io.quorate.lab.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Session;
import io.quorate.system.Clients;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Negative controls. If these break, the drill {@code aging} passes although its clients fail. */
@Tag("soak")
class MixedWorkloadTest {
  private static final String ADDRESS = Subnet.reserve().address(1);

  private InProcessNode node;
  private Session session;
  private MixedWorkload mixed;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    node = new InProcessNode(directory, ADDRESS, "").awaitReady();
    session = Clients.builder().contactPoint(ADDRESS).build();
    session.execute(
        "CREATE KEYSPACE drill WITH replication ="
            + " {'class': 'SimpleStrategy', 'replication_factor': 1}");
    mixed = new MixedWorkload(session, 100);
  }

  @AfterEach
  void stop() throws Exception {
    mixed.close();
    session.close();
    node.close();
  }

  private List<String> broken() {
    Report report = new Report("mixed", new PrintWriter(Writer.nullWriter()));
    mixed.report(report);
    return report.broken();
  }

  @Test
  void failedRequestsRaiseTheLatency() {
    session.execute("DROP KEYSPACE drill");
    assertThat(Stage.await(() -> mixed.takeMedianMillis() > 9_000)).isTrue();
  }

  @Test
  void anInvalidCursorBreaksAGuarantee() {
    assertThat(Stage.await(() -> mixed.takeMedianMillis() > 0)).isTrue();
    mixed.close();
    assertThat(broken()).isEmpty();
    session.execute("TRUNCATE drill.carts");
    assertThat(broken()).anyMatch(text -> text.contains("the consumer's"));
  }
}
