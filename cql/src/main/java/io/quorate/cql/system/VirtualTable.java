package io.quorate.cql.system;

import io.quorate.coordinator.request.RequestFailure;
import io.quorate.environment.Callback;
import io.quorate.environment.Done;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.ColumnMetadata.Kind;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.JavaValues;
import io.quorate.protocol.types.TypeParser;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A table whose rows are computed for each query. Immutable, safe for concurrent use. */
public final class VirtualTable {
  private final TableMetadata metadata;

  /** Adds the rows, and then runs its second argument. */
  private final BiConsumer<Rows, Runnable> fill;

  /** True if {@link #fill} needs a shard. Otherwise it ends at once, on any thread. */
  private final boolean isGathered;

  /** Null if every node can compute all rows. */
  private final @Nullable Finder finder;

  /** Finds the rows of one partition, which another node may have. */
  interface Finder {
    /**
     * @param key value of the partition key
     * @param found takes the rows
     * @param answer called on this shard when {@code found} has all rows
     */
    void find(byte[] key, long deadlineNanos, Rows found, Callback<Done, RequestFailure> answer);
  }

  /** The values of a row, in the order of the table's columns. */
  public static final class Row {
    private final TableMetadata table;
    private final byte[] @Nullable [] values;

    /** Selects the role that may read this row without a permission; null if all roles may. */
    private @Nullable Predicate<Access> owner;

    /** The table whose keys this row shows; null if it shows none. */
    private @Nullable TableMetadata keysOf;

    private Row(TableMetadata table) {
      this.table = table;
      this.values = new byte[table.columns().size()][];
    }

    /** The value of the column at a position, or null. */
    public byte @Nullable [] value(int position) {
      return values[position];
    }

    /** Returns whether a client may read this row. */
    public boolean isOpenTo(Access access) {
      if (keysOf != null) {
        return access.has(Permission.SELECT, Resource.ALL_NODES)
            && has(access, Permission.SELECT, keysOf)
            && (!keysOf.hasMaskedKey() || has(access, Permission.UNMASK, keysOf));
      }
      return owner == null || owner.test(access) || has(access, Permission.SELECT, table);
    }

    private static boolean has(Access access, Permission permission, TableMetadata on) {
      return access.hasOnTable(permission, on.id(), on.keyspace(), on.name());
    }

    /** Hides this row from the clients that may not read the keys of a table. */
    Row showingKeysOf(TableMetadata described) {
      keysOf = described;
      return this;
    }

    Row ownedBy(Predicate<Access> role) {
      owner = role;
      return this;
    }

    /** Sets the columns keyspace_name and table_name. */
    Row about(TableMetadata described) {
      return set("keyspace_name", described.keyspace()).set("table_name", described.name());
    }

    /** Sets a column. Null has no effect. */
    Row set(String column, @Nullable Object value) {
      if (value != null) {
        for (int i = 0; i < values.length; i++) {
          ColumnMetadata found = table.columns().get(i);
          if (found.name().equals(column)) {
            values[i] = JavaValues.encode(found.type(), value);
            return this;
          }
        }
        throw new IllegalArgumentException("no column " + column + " in " + table);
      }
      return this;
    }
  }

  /** Collects the rows of a table. {@code begin} starts the next row. */
  static final class Rows {
    private final TableMetadata table;
    private final List<Row> rows = new ArrayList<>();

    private final BiPredicate<String, String> isWanted;
    private Runnable beforeRow = () -> {};
    private ClientAddresses addresses = ClientAddresses.BROADCAST;

    private Rows(TableMetadata table, BiPredicate<String, String> isWanted) {
      this.table = table;
      this.isWanted = isWanted;
    }

    /**
     * Returns whether the query may want rows of a table, so that others need not be computed. Only
     * for rows whose first two columns are the names of a keyspace and a table.
     */
    boolean wants(TableMetadata described) {
      return isWanted.test(described.keyspace(), described.name());
    }

    /** The addresses of the nodes for the client that asks. */
    ClientAddresses addresses() {
      return addresses;
    }

    Row begin() {
      beforeRow.run();
      Row row = new Row(table);
      rows.add(row);
      return row;
    }
  }

  private VirtualTable(
      TableMetadata metadata,
      BiConsumer<Rows, Runnable> fill,
      boolean isGathered,
      @Nullable Finder finder) {
    this.isGathered = isGathered;
    this.metadata = metadata;
    this.fill = fill;
    this.finder = finder;
  }

  /**
   * Creates a table.
   *
   * @param columns name and type of each column, with PK or CK for key columns, separated by
   *     commas: {@code "key text PK, tokens set<text>"}
   * @param fill called for each query to add the rows, on any thread
   */
  static VirtualTable of(String keyspace, String name, String columns, Consumer<Rows> fill) {
    return of(keyspace, name, columns, fill, null);
  }

  /** Creates a table of which each node has other rows. {@code fill} adds those of this node. */
  static VirtualTable spread(
      String keyspace, String name, String columns, Consumer<Rows> fill, Finder finder) {
    return of(keyspace, name, columns, fill, finder);
  }

  private static VirtualTable of(
      String keyspace, String name, String columns, Consumer<Rows> fill, @Nullable Finder finder) {
    BiConsumer<Rows, Runnable> atOnce =
        (rows, done) -> {
          fill.accept(rows);
          done.run();
        };
    return new VirtualTable(metadata(keyspace, name, columns), atOnce, false, finder);
  }

  /**
   * Creates a table whose rows come from several shards.
   *
   * @param fill adds the rows, and then runs its second argument on the calling shard
   */
  static VirtualTable gathered(
      String keyspace, String name, String columns, BiConsumer<Rows, Runnable> fill) {
    return new VirtualTable(metadata(keyspace, name, columns), fill, true, null);
  }

  private static TableMetadata metadata(String keyspace, String name, String columns) {
    List<ColumnMetadata> all = new ArrayList<>();
    int partitionKeys = 0;
    int clusterings = 0;
    // Only a comma between two columns is followed by a word and a blank.
    for (String definition : columns.split(", (?=\\w+ )", -1)) {
      int blank = definition.indexOf(' ');
      String columnName = definition.substring(0, blank);
      boolean isPartitionKey = definition.endsWith(" PK");
      boolean isClustering = definition.endsWith(" CK");
      int end = definition.length() - (isPartitionKey || isClustering ? 3 : 0);
      CqlType type =
          TypeParser.parse(definition.substring(blank + 1, end), TypeParser.UserTypes.NONE);
      Kind kind =
          isPartitionKey ? Kind.PARTITION_KEY : isClustering ? Kind.CLUSTERING : Kind.REGULAR;
      int position = isPartitionKey ? partitionKeys++ : isClustering ? clusterings++ : -1;
      all.add(new ColumnMetadata(columnName, type, kind, position, false, all.size()));
    }
    UUID id = UUID.nameUUIDFromBytes((keyspace + "." + name).getBytes(StandardCharsets.UTF_8));
    return new TableMetadata(id, keyspace, name, all, List.of(), all.size(), TableOptions.DEFAULT);
  }

  public TableMetadata metadata() {
    return metadata;
  }

  /**
   * Gives the current rows, as far as this node has them.
   *
   * @param isWanted tests the values of the first two columns, if they are texts. Rows that fail
   *     this test may be left out
   * @param beforeRow called before the supplier computes a row. It may throw an exception
   * @param answer called on this shard, usually before the call returns. Its supplier may be called
   *     several times, on any thread
   */
  public void rows(
      BiPredicate<String, String> isWanted,
      ClientAddresses addresses,
      Runnable beforeRow,
      Consumer<Supplier<List<Row>>> answer) {
    if (isGathered) {
      Rows rows = new Rows(metadata, isWanted);
      rows.addresses = addresses;
      fill.accept(rows, () -> answer.accept(() -> rows.rows));
      return;
    }
    answer.accept(() -> {
      Rows rows = new Rows(metadata, isWanted);
      rows.beforeRow = beforeRow;
      rows.addresses = addresses;
      fill.accept(rows, () -> {});
      return rows.rows;
    });
  }

  /** Returns whether each node has other rows, so that {@link #find} can find more than these. */
  public boolean isSpread() {
    return finder != null;
  }

  /**
   * Finds the rows of one partition on the node that has them.
   *
   * @param key value of the partition key
   * @param answer called on this shard, possibly before the call returns
   */
  public void find(byte[] key, long deadlineNanos, Callback<List<Row>, RequestFailure> answer) {
    Finder nodes = Objects.requireNonNull(finder, "every node has the same rows");
    Rows found = new Rows(metadata, (first, second) -> true);
    nodes.find(
        key,
        deadlineNanos,
        found,
        Callback.of(done -> answer.succeeded(found.rows), answer::failed));
  }
}
