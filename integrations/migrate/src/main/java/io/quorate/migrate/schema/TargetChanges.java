package io.quorate.migrate.schema;

import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.migrate.schema.Catalog.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs planned statements in the target, one after the other. Used by one thread. */
public record TargetChanges(Session session, ClusterFacts target) {
  private static final Duration AGREEMENT_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration AGREEMENT_PAUSE = Duration.ofMillis(50);

  /** Returns a remark for each object or option that the target has refused. */
  public List<Remark> run(List<TargetStatement> statements) throws InterruptedException {
    List<Remark> remarks = new ArrayList<>();
    for (TargetStatement statement : statements) {
      Optional<String> refusal = attempt(statement);
      List<TargetStatement> parts = statement.inParts();
      if (refusal.isPresent() && !parts.isEmpty()) {
        refusal = attempt(parts.getFirst());
        for (int i = 1; refusal.isEmpty() && i < parts.size(); i++) {
          TargetStatement part = parts.get(i);
          if (part.isRequired()) {
            remarks.addAll(run(List.of(part)));
          } else {
            String text = "the option " + part.subject() + " is left out, because ";
            attempt(part)
                .ifPresent(why -> remarks.add(Remark.converted(statement.subject(), text + why)));
          }
        }
      }
      if (refusal.isPresent() && statement.isRequired()) {
        throw new MigrationRefused(statement.subject() + ": " + refusal.get());
      }
      refusal.ifPresent(why -> remarks.add(Remark.cannotMove(statement.subject(), why)));
    }
    return remarks;
  }

  /** Returns the reason if the target refuses the statement for what it says. */
  private Optional<String> attempt(TargetStatement statement) throws InterruptedException {
    try {
      session.execute(statement.cql());
    } catch (ServerException refused) {
      String why = TargetStatement.withoutHashes(String.valueOf(refused.getMessage()));
      return switch (refused.code()) {
        case INVALID, CONFIG_ERROR, SYNTAX_ERROR, SERVER_ERROR ->
            Optional.of("the target answers: " + why);
        default ->
            throw new MigrationRefused(
                "the target did not take %s: %s. Run the command again to continue"
                    .formatted(statement.subject(), why));
      };
    }
    if (statement.changesSchema()) {
      awaitAgreement();
    }
    return Optional.empty();
  }

  /**
   * Quorate orders its changes itself. In Cassandra, a node that lags could refuse the next one.
   */
  void awaitAgreement() throws InterruptedException {
    if (!target.isQuorate() && target.nodeCount() > 1) {
      awaitAgreement(Catalog.of(session), target.nodeCount(), AGREEMENT_TIMEOUT);
    }
  }

  /**
   * The driver asks the nodes in turn, so each local node reports its own version. Those of other
   * data centres are known by gossip.
   */
  static void awaitAgreement(Catalog catalog, int nodes, Duration timeout)
      throws InterruptedException {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    while (true) {
      List<Entry> reports = new ArrayList<>();
      for (int i = 0; i < nodes; i++) {
        reports.addAll(catalog.query("SELECT schema_version FROM system.local"));
      }
      reports.addAll(catalog.query("SELECT schema_version FROM system.peers"));
      Stream<String> versions = reports.stream().map(report -> report.text("schema_version"));
      if (versions.filter(version -> !version.isEmpty()).distinct().count() == 1) {
        return;
      }
      if (System.nanoTime() - deadlineNanos > 0) {
        throw new MigrationRefused(
            "the nodes of the target do not agree on the schema. Start those that are down (see nodetool describecluster), and run the command again");
      }
      Thread.sleep(AGREEMENT_PAUSE);
    }
  }
}
