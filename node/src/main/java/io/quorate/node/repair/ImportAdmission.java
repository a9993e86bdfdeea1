package io.quorate.node.repair;

import io.quorate.coordinator.request.MetadataRing;
import io.quorate.environment.Answer;
import io.quorate.environment.Clock;
import io.quorate.environment.Done;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.snapshot.SnapshotImport;
import io.quorate.sstable.snapshot.Snapshots;
import java.io.IOException;
import java.util.Iterator;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Raises the lifetime limits of tables before an import. Imported values pass no coordinator, which
 * does this for the writes of clients.
 */
public final class ImportAdmission {
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Clock clock;
  private final MetadataRing ring;
  private final Answer<Done, IOException> answer;

  private ImportAdmission(Clock clock, MetadataRing ring, Answer<Done, IOException> answer) {
    this.clock = clock;
    this.ring = ring;
    this.answer = answer;
  }

  /**
   * @param answer succeeds when the import may begin; called on any thread
   */
  public static void start(
      Clock clock,
      MetadataRing ring,
      Snapshots snapshots,
      SnapshotImport.Request request,
      Answer<Done, IOException> answer) {
    if (request.onlyVerify()
        || ring.metadata().keyspaces().stream().allMatch(each -> each.lifetimeLimits().isEmpty())) {
      answer.succeeded(Done.DONE);
      return;
    }
    ImportAdmission admission = new ImportAdmission(clock, ring, answer);
    snapshots.lifetimesOf(
        request,
        Answer.of(
            lifetimes -> admission.raiseNext(lifetimes.entrySet().iterator()), answer::failed));
  }

  private void raiseNext(Iterator<Map.Entry<UUID, Long>> lifetimes) {
    while (lifetimes.hasNext()) {
      Map.Entry<UUID, Long> next = lifetimes.next();
      TableMetadata table = ring.metadata().table(next.getKey());
      if (table != null && next.getValue() > ring.metadata().lifetimeLimitSeconds(table)) {
        ring.change(
            new MetadataChange.RaiseLifetimeLimit(table.id(), next.getValue()),
            clock.nanos() + PATIENCE_NANOS,
            Answer.of(
                outcome -> raiseNext(lifetimes),
                failure ->
                    answer.failed(
                        new IOException(
                            "the metadata ring must record how long the imported values of "
                                + table
                                + " live, and has failed: "
                                + failure.message()))));
        return;
      }
    }
    answer.succeeded(Done.DONE);
  }
}
