package io.quorate.tools.nodetool;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admin.api.ClusterAnswers.Description;
import io.quorate.admin.api.ClusterAnswers.Status;
import io.quorate.admin.api.NodeAnswers.InfoAnswer;
import io.quorate.admin.api.OverviewAnswers.ClusterOverview;
import io.quorate.admin.api.RingAnswers.RaftState;
import io.quorate.admin.api.RingAnswers.Recovered;
import io.quorate.admin.api.RingAnswers.Survey;
import io.quorate.admin.api.TaskAnswers.Compactions;
import io.quorate.admin.api.TaskAnswers.Task;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** If this breaks, administrators get a wrong picture of their cluster. */
class ReportsTest {
  @Test
  void statusShowsDataCentresAndDownNodes() throws IOException {
    String status =
        statusReport(
            PartialAnswer.of(
                ClusterStatus.class,
                """
                {"epoch": 7, "metadata_leader": "127.0.0.1:7000", "nodes": [
                 {"host_id": "32228262-31ca-4840-bf94-3df533e965ef", "native_address": "127.0.0.10:9042",
                  "datacenter": "datacenter1", "rack": "rack1", "status": "DOWN", "state": "SHUTDOWN",
                  "load_bytes": 1536, "owns": 0.333},
                 {"host_id": "1f746063-7f5d-4a17-9255-ddb1e9ad7e9f", "native_address": "127.0.0.2:9042",
                  "datacenter": "datacenter1", "rack": "rack1", "status": "UP", "state": "RUNNING",
                  "load_bytes": 123456789, "owns": 0.667}],
                 "answers": [{"host_id": "32228262-31ca-4840-bf94-3df533e965ef", "failure": "x"}]}
                """));
    assertThat(status)
        .isEqualTo(
            """
            Datacenter: datacenter1
            =======================
            Status=Up/Down |/ State=Normal/Leaving/Joining/Moving
            --   Address         Load   Owns  Host ID                               Rack
            UN   127.0.0.2    118 MiB  66.7%  1f746063-7f5d-4a17-9255-ddb1e9ad7e9f  rack1
            DN*  127.0.0.10  1.50 KiB  33.3%  32228262-31ca-4840-bf94-3df533e965ef  rack1

            1 of 2 nodes up · metadata epoch 7, leader 127.0.0.1:7000
            * does not answer at its admin port
            """);
    assertThat(status.lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
  }

  @Test
  void statusNamesTheTroubleOfEachSickNode() throws IOException {
    String status =
        statusReport(
            PartialAnswer.of(
                ClusterStatus.class,
                """
                {"epoch": 7, "nodes": [
                 {"native_address": "127.0.0.3:9042", "trouble": "WRONG_CLOCK"},
                 {"native_address": "127.0.0.1:9042"},
                 {"native_address": "127.0.0.2:9042", "trouble": "REFUSING_DISK"},
                 {"native_address": "127.0.0.4:9042", "trouble": "NEW_TROUBLE"}]}
                """));
    assertThat(status)
        .endsWith(
            """
            no leader
            ! 127.0.0.2 cannot store rows: its disk is full or fails
            ! 127.0.0.3 has a clock that is far ahead: correct it
            ! 127.0.0.4 reports NEW_TROUBLE: run 'nodetool info' on it
            """);
  }

  @Test
  void repairStatusShowsTheWritesThatAllReplicasHave() throws IOException {
    ClusterStatus status =
        PartialAnswer.of(
            ClusterStatus.class,
            """
            {"repair": {"equal_until_millis": 1000000000000, "lag_seconds": 3000, "round": 7,
              "purged_until_millis": 999999000000, "step": "closing",
              "waits_for": ["10.0.0.2"], "absent": [{"address": "10.0.0.3",
                "complete_until_millis": 999990000000}],
              "holds": [{"scope": "the ranges of 10.0.0.3", "since_millis": 999990000000,
                "reason": "the node is absent", "ends_when": "it is back or replaced"}]},
             "answers": [
              {"address": "10.0.0.1:7000",
               "repair": {"differences": 2, "unexpected_differences": 1, "compared_bytes": 4096}},
              {"address": "10.0.0.2:7000", "repair": {"differences": 1, "compared_bytes": 1024,
                "reason": "the delivery of hints"}}]}
            """);
    assertThat(RepairReport.summary(status.status()))
        .isEqualTo("all replicas have all writes older than 50m 00s, except 10.0.0.3\n");
    assertThat(RepairReport.of(status).replaceAll("\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d", "<time>"))
        .isEqualTo(
            """
            Replicas            have all writes up to <time> (50m 00s ago)
              except            10.0.0.3, which may lack writes since <time>
            Tombstones          purged up to <time>, after gc_grace_seconds
              held in           the ranges of 10.0.0.3 since <time>
                because         the node is absent
                until           two rounds after it is back or replaced
            Repair round        the nodes complete earlier writes
              waits for         10.0.0.2, which waits for the delivery of hints
            Since the start     5.00 KiB compared, 4 differences, 1 of them unexpected
            """);
    assertThat(RepairReport.summary(PartialAnswer.of(Status.class, "{}"))).isEmpty();
  }

  /** If this breaks, a network that is cut in two looks like some nodes that are down. */
  @Test
  void disagreementsOfNodesAreShown() throws IOException {
    String status =
        statusReport(
            PartialAnswer.of(
                ClusterStatus.class,
                """
                {"epoch": 7, "nodes": [{"host_id": "0-0-0-0-c", "address": "127.0.0.3:7000"},
                  {"host_id": "0-0-0-0-a", "address": "127.0.0.1:7000"}],
                 "answers": [
                  {"address": "127.0.0.1:7000", "node_state": "NORMAL", "sees": {"0-0-0-0-c": "DOWN"}},
                  {"address": "127.0.0.2:7000", "node_state": "NORMAL", "sees": {"0-0-0-0-c": "DOWN"}},
                  {"address": "127.0.0.3:7000", "node_state": "NORMAL", "sees": {"0-0-0-0-c": "UP"}},
                  {"address": "127.0.0.4:7000", "node_state": "DRAINED", "sees": {"0-0-0-0-c": "UP"},
                   "problems": ["this node was drained"]}]}
                """));
    assertThat(status)
        .endsWith(
            """
            the nodes disagree about 127.0.0.3:
              up for    127.0.0.3
              down for  127.0.0.1, 127.0.0.2
            state of 127.0.0.4: DRAINED
            problems of 127.0.0.4:
              this node was drained
            """);
  }

  @Test
  void theScreenOfTopFitsInto80ColumnsAndShowsNamesAsText() throws IOException {
    String frame =
        TopReport.of(
            PartialAnswer.of(
                ClusterOverview.class,
                """
                {"cluster": "shop", "problems": [{"what": "10.0.0.3 is down or unreachable",
                  "next": "Run 'nodetool status' to see which, and start them within three hours: after that time the others keep no more writes for them.",
                  "seen_by": ["10.0.0.1"]}],
                 "nodes": [{"address": "10.0.0.3:7000", "state": "DOWN"},
                  {"address": "10.0.0.1:7000", "state": "UP", "requests_per_second": 123456.7,
                   "version": "", "problems": 0, "tasks": 0, "metadata_lag": 0,
                   "errors_per_second": 0.25,
                   "reads": {"per_second": 1, "p50_micros": 1, "p99_micros": 1250000},
                   "writes": {"per_second": 1, "p50_micros": 1, "p99_micros": 3000},
                   "load_bytes": 20971520, "memtable_bytes": 1048576, "connections": 1,
                   "disk_usable_bytes": 66, "disk_total_bytes": 100}],
                 "tables": [{"keyspace": "app", "table": "a\\u001b[2Jb", "disk_bytes": 1024,
                  "reads_per_second": 12, "writes_per_second": 3.25, "incomplete": true}],
                 "tasks": [{"address": "10.0.0.1:7000", "kind": "major_compaction",
                  "what": "app.t", "state": "RUNNING", "done_bytes": 1, "total_bytes": 4}],
                 "metadata": {"leader": "10.0.0.1:7000", "term": 2, "epoch": 7}}
                """));
    assertThat(frame)
        .isEqualTo(
            """
            shop: 1 of 2 nodes up · ≥ 123,457 requests/s · ≥ 0.3 errors/s · 1 problem

            ! 10.0.0.3 is down or unreachable
              Run 'nodetool status' to see which, and start them within three hours: after
              that time the others keep no more writes for them.
              seen by 10.0.0.1

            Node      State    Req/s  Err/s  Read p99  Write p99      Data  Disk
            10.0.0.1  up     123,457    0.3  1,250 ms     3.0 ms  21.0 MiB   34%
            10.0.0.3  down

            Table          Reads/s  Writes/s        Size
            app.a\\x1b[2Jb     ≥ 12     ≥ 3.3  ≥ 1.00 KiB

            Task                       Node       Done
            major compaction of app.t  10.0.0.1  25.0%

            metadata ring: leader 10.0.0.1, term 2, epoch 7
            """);
    assertThat(frame.lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
  }

  @Test
  void schemaVersionsOfManyNodesFitInto80Columns() throws IOException {
    String cluster =
        Reports.describeCluster(
            PartialAnswer.of(
                Description.class,
                """
                {"name": "shop", "epoch": 7, "features": [], "schema_versions": {
                 "c992c65a-c5d2-318c-a090-da83a4741504": ["10.0.0.1:7000", "10.0.0.2:7000",
                  "10.0.0.3:7000", "10.0.0.4:7000", "10.0.0.5:7000"],
                 "UNREACHABLE": ["10.0.0.6:7000"]}}
                """));
    assertThat(cluster)
        .contains(
            """
            Schema versions
              c992c65a-c5d2-318c-a090-da83a4741504: 10.0.0.1, 10.0.0.2, 10.0.0.3, 10.0.0.4,
                                                    10.0.0.5
              UNREACHABLE: 10.0.0.6
            """);
  }

  @Test
  void memoryOfANodeIsShown() throws IOException {
    InfoAnswer info =
        PartialAnswer.of(
            InfoAnswer.class, "{\"block_cache_bytes\": 1048576, \"index_bytes\": 2048}");
    assertThat(Reports.info(info))
        .contains("Block cache         1.00 MiB\n")
        .contains("Index and filter    2.00 KiB\n");
  }

  @Test
  void problemsOfANodeAreShown() throws IOException {
    String sick =
        """
        {"epoch": 7, "nodes": [], "problems": ["writes are refused: the disk is full"],
         "disk_usable_bytes": 1024, "disk_total_bytes": 1048576, "disk_full_in_seconds": 90000,
         "answers": [{"problems": ["writes are refused: the disk is full"]}]}
        """;
    assertThat(Reports.info(PartialAnswer.of(InfoAnswer.class, sick)))
        .contains("Data disk           1.00 KiB free of 1.00 MiB; full in about 1d 01h\n")
        .endsWith("Health              problems:\n  writes are refused: the disk is full\n");
    assertThat(statusReport(PartialAnswer.of(ClusterStatus.class, sick)))
        .endsWith("problems of the contacted node:\n  writes are refused: the disk is full\n");
    assertThat(Reports.info(PartialAnswer.of(InfoAnswer.class, "{}"))).endsWith("no problems\n");
  }

  @Test
  void raftShowsVotersLearnersAndWarnings() throws IOException {
    String answer =
        """
        {"self": "a:1", "role": "FOLLOWER", "term": 3, "leader": %s, "voters": ["a:1", "b:1"],
         "outgoing_voters": ["c:1"], "warnings": ["an even number"], "failure": "disk full",
         "last_index": 9, "commit_index": 9, "applied_index": 9, "snapshot_index": 0,
         "leader_changes": 1, "members": [
          {"peer": "a:1", "kind": "voter", "witness": false, "datacenter": "dc1", "rack": "r1",
           "status": "UP", "match_index": 9, "lag": 0},
          {"peer": "b:1", "kind": "incoming voter", "witness": true, "datacenter": "dc1",
           "rack": "r2", "status": "DOWN", "match_index": null, "lag": null}]}
        """;
    assertThat(MetadataReports.raft(PartialAnswer.of(RaftState.class, answer.formatted("null"))))
        .contains("Leader              none\n")
        .contains("Outgoing voters     c:1\n")
        .contains("Warning             an even number\n")
        .contains("disk full")
        .endsWith("b:1     incoming voter (witness)  dc1         r2    DOWN\n");
    assertThat(MetadataReports.raft(PartialAnswer.of(RaftState.class, answer.formatted("\"a:1\""))))
        .contains("a:1     voter                     dc1         r1    UP      9      0\n")
        .endsWith("b:1     incoming voter (witness)  dc1         r2    DOWN    -      -\n");
  }

  @Test
  void recoveryShowsWhatWouldBeLost() throws IOException {
    String answer =
        """
        {"ring": "ring 0", "majority_lost": %s, "because": "a majority answers", "founder": "c:1",
         "certain_index": 40, "uncertain_entries": 2, "dropped_entries": {"d:1": 1},
         "lost_voters": ["a:1", "b:1"], "silent": ["a:1", "b:1"], "followers": ["d:1"],
         "members": [{"peer": "c:1", "ring": "ring 0", "term": 3, "leader": null,
           "leaderless_ms": 31000, "commit_index": 40, "last_index": 42, "failure": null}]}
        """;
    assertThat(
            MetadataReports.wouldRecover(PartialAnswer.of(Survey.class, answer.formatted("true"))))
        .contains("c:1        0     3  none           40    42  31 s\n")
        .contains("No answer from      a:1 b:1\n")
        .contains("- 2 later changes")
        .contains("- 1 that only d:1 has are lost")
        .endsWith("To do it: nodetool metadata recover --yes\n");
    assertThat(MetadataReports.status(PartialAnswer.of(Survey.class, answer.formatted("false"))))
        .contains("Majority            not lost: a majority answers\n");
    assertThat(
            MetadataReports.recovered(PartialAnswer.of(Recovered.class, answer.formatted("true"))))
        .isEqualTo(
            """
            the new ring has started at c:1, followed by d:1
            remove or replace the lost nodes: a:1 b:1
            """);
  }

  @Test
  void tasksShowTheirOutcomeWithin80Columns() throws IOException {
    String tasks =
        tasks(
            PartialAnswer.of(
                Task[].class,
                """
                [{"id": 7, "kind": "major_compaction", "what": "shop.orders", "state": "RUNNING",
                  "done_bytes": 512, "total_bytes": 2048, "outcome": null},
                 {"id": 8, "kind": "verify", "what": "shop.orders", "state": "FAILED",
                  "done_bytes": 0, "total_bytes": 0, "outcome": "block at 0 is wrong"}]
                """));
    assertThat(tasks)
        .isEqualTo(
            """
            ID  Kind              Table        State     Done      Size
             7  major_compaction  shop.orders  RUNNING  25.0%  2.00 KiB
             8  verify            shop.orders  FAILED               0 B
            8: block at 0 is wrong
            """);
    String streams =
        tasks(
            PartialAnswer.of(
                Task[].class,
                """
                [{"id": 1, "kind": "stream", "what": "rebuild from dc1", "state": "DONE",
                  "done_bytes": 88756, "total_bytes": 0, "outcome": null},
                 {"id": 2, "kind": "stream", "what": "rebuild from dc1", "state": "RUNNING",
                  "done_bytes": 1024, "total_bytes": 0, "outcome": null},
                 {"id": 3, "kind": "stream", "what": "rebuild from dc1", "state": "CANCELLED",
                  "done_bytes": 2048, "total_bytes": 0, "outcome": null}]
                """));
    assertThat(streams)
        .isEqualTo(
            """
            ID  Kind    Table             State          Done      Size
             1  stream  rebuild from dc1  DONE         100.0%  86.7 KiB
             2  stream  rebuild from dc1  RUNNING    1.00 KiB
             3  stream  rebuild from dc1  CANCELLED  2.00 KiB
            """);
    assertThat(tasks(PartialAnswer.of(Task[].class, "[]"))).isEqualTo("there are no tasks\n");
  }

  @Test
  void aCompletedTaskIsNotShownAsCancelled() throws IOException {
    assertThat(
            TaskCommands.cancelled(
                PartialAnswer.of(Task.class, "{\"id\": 1, \"state\": \"RUNNING\"}")))
        .isEqualTo("cancelling task 1\n");
    assertThat(
            TaskCommands.cancelled(
                PartialAnswer.of(Task.class, "{\"id\": 1, \"state\": \"DONE\"}")))
        .isEqualTo("task 1 is over: DONE\n");
  }

  @Test
  void compactionStatsShowTheThroughputLimit() throws IOException {
    String stats =
        Reports.compactionStats(
            PartialAnswer.of(
                Compactions.class,
                """
                {"pending": 3, "running": 1, "completed": 1200, "failed": 0, "read_bytes": 1048576,
                 "written_bytes": 524288, "throughput_bytes_per_second": 0, "tasks": []}
                """));
    assertThat(stats)
        .contains("Pending             3\n")
        .contains("Completed           1,200\n")
        .contains("Throughput          no limit\n");
  }

  private static String tasks(Task[] tasks) {
    return Reports.tasks(List.of(tasks));
  }

  private static String statusReport(ClusterStatus cluster) {
    return StatusReport.of(cluster, address -> address);
  }
}
