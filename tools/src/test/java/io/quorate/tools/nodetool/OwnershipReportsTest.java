package io.quorate.tools.nodetool;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.api.ClusterAnswers.Status;
import io.quorate.admin.api.OwnershipAnswers.Change;
import io.quorate.admin.api.OwnershipAnswers.Changes;
import io.quorate.admin.api.OwnershipAnswers.Participant;
import io.quorate.admin.api.OwnershipAnswers.Plan;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** If this breaks, an administrator does not see why a join or a decommission is waiting. */
class OwnershipReportsTest {
  private static final String JOIN =
      """
      {"epoch": 9, "transitions": [{"number": 7, "kind": "JOIN", "step": "WRITE_BOTH",
       "nodes": [{"host_id": "1f746063-7f5d-4a17-9255-ddb1e9ad7e9f", "address": "127.0.0.4:7000"}],
       "awaited": [%s],
       "receivers": [{"address": "127.0.0.4:7000", "status": "UP", "fetching":
         {"done_pieces": 12, "pieces": 48, "bytes": 2097152, "trouble": null}}]}]}
      """;

  @Test
  void nodesThatBlockAChangeAreNamed() throws IOException {
    String down = "{\"address\": \"127.0.0.2:7000\", \"status\": \"DOWN\"}";
    String text = OwnershipReports.status(PartialAnswer.of(Changes.class, JOIN.formatted(down)));
    assertThat(text)
        .contains("Change 7            JOIN of 127.0.0.4:7000\n")
        .contains("Awaited             127.0.0.2:7000 (DOWN)\n")
        .contains("Held up             nodes that stay down are left out");
    assertThat(
            OwnershipReports.line(
                PartialAnswer.of(Changes.class, JOIN.formatted(down)).transitions().getFirst()))
        .isEqualTo("JOIN of 127.0.0.4:7000, WRITE_BOTH: waiting for 127.0.0.2:7000 (DOWN)");
  }

  @Test
  void theObstacleAndTheNodesThatAreLeftOutBehindOrWaitingAreNamed() throws IOException {
    Changes answer =
        PartialAnswer.of(
            Changes.class,
            """
            {"transitions": [{"kind": "JOIN", "step": "WRITE_BOTH", "obstacle": "waits for b:1",
              "nodes": [{"address": "a:1"}], "absent": [{"address": "c:1", "status": "DOWN"}]}],
             "waiting": [{"node": {"address": "d:1", "status": "UP"}, "reason": "waits for e:1"}],
             "behind": [{"address": "f:1", "status": "UP"}]}
            """);
    assertThat(OwnershipReports.status(answer))
        .contains(
            "Left out            c:1 (DOWN)\n", "Held up             the change waits for b:1")
        .contains("New node            d:1 waits for e:1", "Behind              f:1 has missed");
    assertThat(OwnershipReports.line(answer.transitions().getFirst()))
        .isEqualTo("JOIN of a:1, WRITE_BOTH: waits for b:1");
  }

  @Test
  void theProgressIsShown() throws IOException {
    Changes answer = PartialAnswer.of(Changes.class, JOIN.formatted(""));
    assertThat(OwnershipReports.status(answer)).contains("12  48  2.00 MiB").doesNotContain("DOWN");
    assertThat(OwnershipReports.line(answer.transitions().getFirst()))
        .isEqualTo("JOIN of 127.0.0.4:7000, WRITE_BOTH: 127.0.0.4 12 of 48 subranges, 2.00 MiB");
    assertThat(
            OwnershipReports.status(
                PartialAnswer.of(Changes.class, "{\"epoch\": 9, \"transitions\": []}")))
        .isEqualTo("no change of ownership is in progress (metadata epoch 9)\n");
  }

  /** Otherwise the progress line of a decommission has an entry for each node of the cluster. */
  @Test
  void theProgressOfManyNodesIsAddedUp() throws IOException {
    String receiver =
        """
        {"address": "127.0.0.%d:7000", "status": "UP", "fetching":
         {"done_pieces": 12, "pieces": 48, "bytes": 2097152, "trouble": %s}}
        """;
    String idle = "{\"address\": \"127.0.0.4:7000\", \"status\": \"UP\", \"fetching\": null}";
    Change transition =
        PartialAnswer.of(
            Change.class,
            """
            {"kind": "LEAVE", "step": "WRITE_BOTH", "awaited": [], "receivers": [%s, %s, %s],
             "nodes": [{"address": "127.0.0.1:7000"}]}
            """
                .formatted(
                    receiver.formatted(2, "null"),
                    receiver.formatted(3, "\"127.0.0.1 does not answer\""),
                    idle));
    assertThat(OwnershipReports.line(transition))
        .isEqualTo(
            "LEAVE of 127.0.0.1:7000, WRITE_BOTH: 2 of 3 nodes, 24 of 96 subranges, 4.00 MiB;"
                + " 127.0.0.3: 127.0.0.1 does not answer");
  }

  @Test
  void allConcurrentChangesAreShown() throws IOException {
    String change =
        """
        {"number": %d, "kind": "LEAVE", "step": "%s", "awaited": [], "receivers": [],
         "nodes": [{"host_id": "0-0-0-0-1", "address": "127.0.0.%d:7000"}]}
        """;
    Changes both =
        PartialAnswer.of(
            Changes.class,
            "{\"epoch\": 9, \"transitions\": [%s, %s]}"
                .formatted(
                    change.formatted(7, "WRITE_BOTH", 1), change.formatted(8, "READ_NEW", 4)));
    assertThat(OwnershipReports.status(both))
        .contains("Change 7            LEAVE of 127.0.0.1:7000\n", "WRITE_BOTH: writes go")
        .contains("\nChange 8            LEAVE of 127.0.0.4:7000\n", "READ_NEW: reads go to");
    assertThat(TransitionWatch.of(both, 9)).isNull();
  }

  /** If this breaks, a completed move is reported as cancelled. */
  @Test
  void aCompletedMoveIsReported() throws IOException {
    String status =
        """
        {"nodes": [{"host_id": "0-0-0-0-a", "rack": "r1", "tokens": 16},
                   {"host_id": "0-0-0-0-b", "rack": "%s", "tokens": %d}]}
        """;
    Participant moved =
        PartialAnswer.of(
            Participant.class, "{\"host_id\": \"0-0-0-0-b\", \"rack\": \"r2\", \"tokens\": 32}");
    assertThat(
            TransitionWatch.hasMoved(
                PartialAnswer.of(Status.class, status.formatted("r2", 32)), moved))
        .isTrue();
    assertThat(
            TransitionWatch.hasMoved(
                PartialAnswer.of(Status.class, status.formatted("r1", 32)), moved))
        .isFalse();
    assertThat(
            TransitionWatch.hasMoved(
                PartialAnswer.of(Status.class, status.formatted("r2", 16)), moved))
        .isFalse();
  }

  @Test
  void aPlanShowsTheMovedDataAndTheNewOwnership() throws IOException {
    String plan =
        OwnershipReports.plan(
            PartialAnswer.of(
                Plan.class,
                """
                {"kind": "join", "waits_for": "change 7 (LEAVE of node a): they share 9.0 % …",
                 "moves": [{"keyspace": "shop", "from": "127.0.0.1:7000", "to": "new node",
                            "share": 0.125, "bytes": 1048576, "ranges": [["1", "2"], ["5", "6"]]}],
                 "nodes": [{"address": "127.0.0.1:7000", "owns": 1.0, "owns_after": 0.5}]}
                """));
    assertThat(plan)
        .isEqualTo(
            """
            it waits for change 7 (LEAVE of node a): they share 9.0 % …
            Keyspace  From       To        Ranges  Of the ring  Bytes
            shop      127.0.0.1  new node       2        12.5%  ~1.00 MiB

            Node         Owns  After
            127.0.0.1  100.0%  50.0%
            """);
  }

  @Test
  void anAlteredReplicationNamesItsKeyspace() throws IOException {
    Changes answer =
        PartialAnswer.of(
            Changes.class,
            """
            {"epoch": 9, "transitions": [{"number": 7, "kind": "REPLICATION", "step": "WRITE_BOTH",
              "nodes": [], "keyspace": "shop", "awaited": [], "receivers": []}]}
            """);
    assertThat(OwnershipReports.status(answer))
        .contains("Change 7", "REPLICATION of keyspace shop\n")
        .doesNotContain("Host ID");
  }
}
