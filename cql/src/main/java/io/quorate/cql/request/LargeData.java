package io.quorate.cql.request;

import io.quorate.cql.system.OutlierText;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.BigEndian;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.Outlier;
import io.quorate.sstable.row.Outlier.Kind;
import io.quorate.sstable.row.Outlier.Measure;
import io.quorate.sstable.row.Outlier.Place;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The guardrails for stored data. They warn a client that writes to a partition, row or collection
 * which is above a threshold in the SSTables of this node. Nothing is read for this: the SSTables
 * have recorded their {@link Outlier}s. While no outlier is above a threshold, a write costs one
 * volatile read. Safe for concurrent use.
 */
public final class LargeData {
  /** Drivers log each warning. So a busy partition must not cause one for each write. */
  private static final long WARNING_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Supplier<Thresholds> thresholds;
  private final Function<UUID, List<Outlier>> stored;
  private volatile Known known = Known.NOTHING;

  /** The guardrails, with the names that Cassandra has for them. The most specific is first. */
  public enum Guardrail {
    COLLECTION_SIZE(Kind.COLLECTION, Measure.BYTES),
    ITEMS_PER_COLLECTION(Kind.COLLECTION, Measure.ITEMS),
    ROW_SIZE(Kind.ROW, Measure.BYTES),
    PARTITION_SIZE(Kind.PARTITION, Measure.BYTES),
    PARTITION_TOMBSTONES(Kind.PARTITION, Measure.TOMBSTONES);

    private final Kind kind;
    private final Measure measure;

    Guardrail(Kind kind, Measure measure) {
      this.kind = kind;
      this.measure = measure;
    }

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }

    private String format(long amount) {
      return switch (measure) {
        case BYTES -> amount + " bytes";
        case ITEMS -> amount + " elements";
        case TOMBSTONES -> amount + " tombstones";
      };
    }
  }

  /** The largest amounts without a warning; 0 means no limit. */
  public record Thresholds(
      long collectionBytes,
      long collectionItems,
      long rowBytes,
      long partitionBytes,
      long partitionTombstones) {
    /** The limits for partitions are those at which Cassandra's compaction logs a warning. */
    public static final Thresholds DEFAULT =
        new Thresholds(10 << 20, 100_000, 10 << 20, 100 << 20, 100_000);

    long of(Guardrail guardrail) {
      return switch (guardrail) {
        case COLLECTION_SIZE -> collectionBytes;
        case ITEMS_PER_COLLECTION -> collectionItems;
        case ROW_SIZE -> rowBytes;
        case PARTITION_SIZE -> partitionBytes;
        case PARTITION_TOMBSTONES -> partitionTombstones;
      };
    }
  }

  /** An outlier that is above the threshold of a guardrail. */
  public record Violation(
      TableMetadata table, Outlier outlier, Guardrail guardrail, long threshold) {
    /** Describes the violation without the present amount, so that the text does not change. */
    public String problem(Access viewer) {
      return OutlierText.subject(table, outlier.place(), viewer)
          + " has more than "
          + guardrail.format(threshold);
    }

    private String warning(Access writer) {
      String subject = OutlierText.subject(table, outlier.place(), writer);
      return LargeData.warning(guardrail, subject, outlier.amount(guardrail.measure), threshold);
    }
  }

  /**
   * The partitions with violations.
   *
   * @param tokens their tokens, ascending
   * @param partitions in the order of the tokens
   */
  private record Known(long[] tokens, List<Partition> partitions) {
    static final Known NOTHING = new Known(new long[0], List.of());
  }

  /** The violations with one token, and the monotonic time from which a write gets a warning. */
  private record Partition(List<Violation> violations, AtomicLong dueNanos) {}

  /**
   * @param stored returns the outliers of a table on this node; called on any thread
   */
  public LargeData(Supplier<Thresholds> thresholds, Function<UUID, List<Outlier>> stored) {
    this.thresholds = thresholds;
    this.stored = stored;
  }

  /**
   * Looks at the outliers of all tables again. Called periodically.
   *
   * @return the violations. Those of one table are in the order of the guardrails, the largest
   *     first
   */
  public List<Violation> update(ClusterMetadata metadata, long nowNanos) {
    List<Violation> all = new ArrayList<>();
    for (KeyspaceMetadata keyspace : metadata.keyspaces()) {
      keyspace.tables().values().forEach(table -> addViolations(table, all));
    }
    TreeMap<Long, Partition> byToken = new TreeMap<>();
    for (Violation each : all) {
      byToken
          .computeIfAbsent(
              each.outlier.place().token(),
              token -> new Partition(new ArrayList<>(), new AtomicLong(nowNanos)))
          .violations
          .add(each);
    }
    known =
        new Known(
            byToken.keySet().stream().mapToLong(Long::longValue).toArray(),
            List.copyOf(byToken.values()));
    return all;
  }

  private void addViolations(TableMetadata table, List<Violation> violations) {
    List<Outlier> outliers = stored.apply(table.id());
    for (Guardrail guardrail : Guardrail.values()) {
      long threshold = thresholds.get().of(guardrail);
      for (Outlier outlier : outliers) {
        if (threshold > 0
            && outlier.place().kind() == guardrail.kind
            && outlier.amount(guardrail.measure) > threshold) {
          violations.add(new Violation(table, outlier, guardrail, threshold));
        }
      }
    }
  }

  /** Warns the client of a frozen collection that it writes. The node stores that as one cell. */
  public void checkFrozen(ColumnMetadata column, ValueSlot value, ExecutionContext context) {
    int items = value.length < Integer.BYTES ? 0 : BigEndian.readInt(value.bytes, value.offset);
    checkFrozen(column, Guardrail.COLLECTION_SIZE, value.length, context);
    checkFrozen(column, Guardrail.ITEMS_PER_COLLECTION, items, context);
  }

  private void checkFrozen(
      ColumnMetadata column, Guardrail guardrail, long amount, ExecutionContext context) {
    long threshold = thresholds.get().of(guardrail);
    if (threshold > 0 && amount > threshold) {
      context.warn(warning(guardrail, "column " + column.name(), amount, threshold));
    }
  }

  private static String warning(Guardrail guardrail, String subject, long amount, long threshold) {
    return "Guardrail %s violated: %s has %s, this exceeds the warning threshold of %d."
        .formatted(guardrail.text(), subject, guardrail.format(amount), threshold);
  }

  /** Warns the client if a mutation adds to data that violates a guardrail. */
  public void check(TableMetadata table, byte[] mutation, ExecutionContext context) {
    if (known.tokens.length > 0) {
      Mutation written = Mutation.of(mutation);
      check(table, written.token(), place -> place.isWrittenBy(written), context);
    }
  }

  /**
   * Checks the partition of a conditional update, whose changes are not known on this node. Rows
   * are not checked: a warning names a row only to a client that has written to it.
   */
  public void checkPartition(TableMetadata table, byte[] key, ExecutionContext context) {
    if (known.tokens.length > 0) {
      check(
          table,
          context.coordinator().token(key),
          place -> place.kind() == Kind.PARTITION,
          context);
    }
  }

  private void check(
      TableMetadata table, long token, Predicate<Place> isWritten, ExecutionContext context) {
    Known now = known;
    int index = Arrays.binarySearch(now.tokens, token);
    if (index < 0) {
      return;
    }
    Partition partition = now.partitions.get(index);
    long nowNanos = context.clock().nanos();
    if (nowNanos - partition.dueNanos.get() < 0) {
      return;
    }
    for (Violation each : partition.violations) {
      if (each.table.id().equals(table.id()) && isWritten.test(each.outlier.place())) {
        partition.dueNanos.set(nowNanos + WARNING_PAUSE_NANOS);
        context.warn(each.warning(context.access()));
        return;
      }
    }
  }
}
