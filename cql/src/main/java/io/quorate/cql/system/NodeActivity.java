package io.quorate.cql.system;

import io.quorate.sstable.compaction.CompactionHistory;
import io.quorate.sstable.snapshot.SnapshotManifest;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The clients, the disk use and the tasks of this node, for {@code system_views}. */
public interface NodeActivity {
  /** Gives the connections of clients, on the calling shard. */
  void clients(Consumer<List<ClientRow>> answer);

  /** Gives the requests that have been running longest, on the calling shard. */
  void queries(Consumer<List<QueryRow>> answer);

  /** Returns the size of the SSTables of each table, by its id. */
  Map<UUID, Long> diskBytes();

  /** Returns the running tasks that work on a table. */
  List<TaskRow> tasks();

  /** Returns the last completed compactions. */
  List<CompactionHistory.Entry> compactions();

  /** Gives the snapshots, on the calling shard. There are none if the disk cannot be read. */
  void snapshots(Consumer<List<SnapshotManifest>> answer);

  /** Returns the nodes for which this node has hints. */
  List<HintsRow> hints();

  /** Returns whether another node has reported that it has built a view. */
  boolean hasBuilt(UUID host, UUID view);

  /** The pending hints of one node. */
  record HintsRow(UUID host, boolean isAlive, int files, long oldestMillis) {}

  /**
   * A connection of a client. A text is null if the client has not given it.
   *
   * @param isReady false until the client may send statements
   * @param tlsProtocol null without TLS, like {@code cipherSuite}
   */
  record ClientRow(
      InetSocketAddress address,
      boolean isReady,
      @Nullable String role,
      @Nullable String keyspace,
      @Nullable String application,
      @Nullable String driverName,
      @Nullable String driverVersion,
      int protocolVersion,
      long requests,
      @Nullable String tlsProtocol,
      @Nullable String cipherSuite) {}

  /**
   * A running request.
   *
   * @param statement without its values
   */
  record QueryRow(
      String id,
      long queuedMicros,
      long runningMicros,
      String statement,
      InetSocketAddress address,
      @Nullable String role,
      @Nullable String application) {}

  /**
   * A running task.
   *
   * @param number its id in {@code nodetool tasks}
   * @param totalBytes 0 if it is not known
   */
  record TaskRow(
      UUID tableId,
      long number,
      long startedMicros,
      String kind,
      long doneBytes,
      long totalBytes) {}
}
