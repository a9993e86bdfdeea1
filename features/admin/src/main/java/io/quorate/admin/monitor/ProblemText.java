package io.quorate.admin.monitor;

import io.quorate.node.state.Alert;
import io.quorate.node.state.Problem;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The wording of problems for an operator who looks at the whole cluster. Pure. */
final class ProblemText {
  private static final Pattern THIS_NODE = Pattern.compile("\\bthis node\\b");

  private ProblemText() {}

  /**
   * Replaces "this node" by the nodes that report a problem. The replacement is singular, so that
   * it fits the verb: "each affected node is short of CPU time".
   */
  static Problem naming(List<String> hosts, Problem problem) {
    String name =
        hosts.size() == 1 ? Matcher.quoteReplacement(hosts.getFirst()) : "each affected node";
    return new Problem(
        problem.name(),
        problem.isCritical(),
        THIS_NODE.matcher(problem.what()).replaceAll(name),
        THIS_NODE.matcher(problem.next()).replaceAll(name));
  }

  /** Returns the kind of a problem in plain words, given the name of its alert. */
  static String summary(String name) {
    return Stream.of(Alert.values())
        .filter(alert -> alert.alert().equals(name))
        .map(ProblemText::summary)
        .findFirst()
        .orElse(name);
  }

  private static String summary(Alert alert) {
    return switch (alert) {
      case REQUESTS_FAIL -> "requests are failing";
      case OVERLOADED -> "a node is overloaded";
      case HOT_PARTITION -> "a partition is hot";
      case TRANSACTION_BLOCKED -> "a transaction blocks rows";
      case TOMBSTONES -> "reads scan many tombstones";
      case CURSOR_EXPIRES -> "a consumer of a change feed is far behind";
      case LARGE_DATA -> "stored data exceeds a guardrail";
      case FUTURE_TIMESTAMPS -> "a table has timestamps in the future";
      case NODE_NOT_READY -> "a node is not serving clients";
      case NODE_DOWN -> "a node is down";
      case SECOND_CLUSTER -> "a second cluster has the same name";
      case OLD_DISK -> "a node has started on an old copy of its disk";
      case QUORUM_AT_RISK -> "one more failure would lose a quorum";
      case CHANGE_STALLED -> "a topology or replication change is blocked";
      case CPU_STARVED -> "a node is short of CPU time";
      case NODE_SICK -> "a node is slow or cannot store";
      case LINK_SLOW -> "a link between two nodes is slow";
      case LINK_BROKEN -> "two live nodes cannot communicate";
      case CLOCK_WRONG -> "a clock is out of sync";
      case CERTIFICATE_EXPIRES -> "a certificate expires soon";
      case CERTIFICATE_NOT_LOADED -> "a new certificate, key or secret is invalid";
      case REPLICA_LAGS -> "a replica lags behind";
      case HINTS_WAITING -> "hints are over an hour old";
      case HINTS_REFUSED -> "a node has missed writes that no hints cover";
      case WRITES_GIVEN_UP -> "writes in hints or logged batches may be lost";
      case REPAIR_LATE -> "repair is overdue";
      case PURGE_WAITS -> "tombstones accumulate";
      case HORIZON_AHEAD -> "the purge horizon is in the future";
      case CANARY_LOST -> "an acknowledged test write was lost";
      case CANARY_LATE -> "QUORUM requests are slow or failing";
      case NO_METADATA_LEADER -> "the metadata ring has no leader";
      case FREQUENT_ELECTIONS -> "the metadata ring often changes its leader";
      case METADATA_LAG -> "a node lags behind the Raft log";
      case METADATA_MEMBER_FAILED -> "a node has dropped out of the metadata ring";
      case SCHEMA_DISAGREEMENT -> "schema versions differ";
      case WRITES_REFUSED -> "a node refuses writes";
      case COMMIT_LOG_FAILED -> "a commit log has failed";
      case DISK_HANGING -> "a disk hangs";
      case DISK_SLOW -> "a disk is slow";
      case DISK_ERRORS -> "disk operations have failed";
      case DISK_SPACE_LOW -> "a disk is nearly full";
      case FILES_DAMAGED -> "files are damaged";
      case WORK_SET_ASIDE -> "background work keeps failing";
      case WRITES_SLOWED -> "writes are throttled";
      case COMPACTION_BEHIND -> "compaction is behind";
      case ARCHIVE_LATE -> "commit log archiving is behind";
      case ARCHIVE_GAP -> "the commit log archive has a gap";
      case BACKUP_OLD -> "a backup is overdue";
      case BACKUP_FAILED -> "the last backup failed";
      case BACKUP_DAMAGED -> "a backup is damaged";
      case BACKUP_STORE_FAILS -> "a node cannot use the backup store";
    };
  }
}
