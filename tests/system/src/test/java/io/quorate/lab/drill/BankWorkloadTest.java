package io.quorate.lab.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Session;
import io.quorate.system.Clients;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, the drill {@code bank} passes although money is lost. */
@Tag("soak")
class BankWorkloadTest {
  private static final String ADDRESS = Subnet.reserve().address(1);

  /** Negative control: the test takes money out of one account. */
  @Test
  void theAuditsDetectLostMoney(@TempDir Path directory) throws Exception {
    Report report = new Report("lost money", new PrintWriter(Writer.nullWriter()));
    try (InProcessNode _ = new InProcessNode(directory, ADDRESS, "").awaitReady();
        Session session = Clients.builder().contactPoint(ADDRESS).build()) {
      session.execute(
          "CREATE KEYSPACE drill WITH replication ="
              + " {'class': 'SimpleStrategy', 'replication_factor': 1}");
      BankWorkload bank = new BankWorkload(session, 1_000);
      try (bank) {
        session.execute(
            "BEGIN TRANSACTION UPDATE drill.accounts SET n -= 1 WHERE id = 0; COMMIT TRANSACTION");
        long before = bank.acknowledged();
        assertThat(Stage.await(() -> bank.acknowledged() > before + 100)).isTrue();
      }
      bank.report(report);
    }
    assertThat(report.broken())
        .satisfiesExactly(
            audits -> assertThat(audits).contains("wrong total").doesNotStartWith("0 "),
            last -> assertThat(last).contains("a total of 11,999,999"));
  }
}
