package io.quorate.client;

import io.quorate.protocol.ServerShard;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The open connections to one node, and the shards that serve them. Immutable. */
final class OpenConnections {
  static final OpenConnections NONE = new OpenConnections(List.of());

  /** With more connections than these, only two of them are compared. */
  private static final int FEW = 4;

  private final List<Connection> all;

  /** The connections of each shard; empty if the node does not tell its shards. */
  private final List<List<Connection>> byShard = new ArrayList<>();

  /** The shard of the newest connection, which tells how the node divides its tokens. */
  private final @Nullable ServerShard last;

  private OpenConnections(List<Connection> all) {
    this.all = all;
    this.last = all.isEmpty() ? null : all.get(all.size() - 1).shard();
    if (last == null) {
      return;
    }
    for (int i = 0; i < last.count(); i++) {
      byShard.add(new ArrayList<>(1));
    }
    for (Connection connection : all) {
      ServerShard shard = connection.shard();
      if (shard != null && shard.count() == last.count()) { // else the node has restarted
        byShard.get(shard.index()).add(connection);
      }
    }
  }

  List<Connection> all() {
    return all;
  }

  int shardCount() {
    return byShard.size();
  }

  OpenConnections with(Connection added) {
    List<Connection> more = new ArrayList<>(all);
    more.add(added);
    return new OpenConnections(more);
  }

  OpenConnections without(Connection removed) {
    return new OpenConnections(all.stream().filter(open -> open != removed).toList());
  }

  boolean reachAllShards() {
    return byShard.stream().noneMatch(List::isEmpty);
  }

  /** Returns a connection to a shard that has another one; null if there is none. */
  @Nullable Connection spare() {
    for (List<Connection> ofShard : byShard) {
      if (ofShard.size() > 1) {
        return ofShard.get(0);
      }
    }
    return null;
  }

  /**
   * Returns a connection with few requests in flight: to the shard that owns the token, if there is
   * one. Returns null if no connection is open.
   *
   * @param token {@link Routes#NO_TOKEN} if any shard will do
   */
  @Nullable Connection choose(long token) {
    if (token != Routes.NO_TOKEN && last != null) {
      Connection owner = leastBusy(byShard.get(last.ownerOf(token)));
      if (owner != null) {
        return owner;
      }
    }
    return leastBusy(all);
  }

  /**
   * Of many connections, this is the less busy of two that are drawn at random. That spreads
   * requests almost as evenly as a comparison of all (Mitzenmacher, "The Power of Two Choices in
   * Randomized Load Balancing", 2001).
   */
  private static @Nullable Connection leastBusy(List<Connection> connections) {
    int count = connections.size();
    if (count > FEW) {
      ThreadLocalRandom random = ThreadLocalRandom.current();
      Connection one = connections.get(random.nextInt(count));
      Connection other = connections.get(random.nextInt(count));
      return one.inFlight() <= other.inFlight() ? one : other;
    }
    Connection best = null;
    for (int i = 0; i < count; i++) {
      Connection connection = connections.get(i);
      if (best == null || connection.inFlight() < best.inFlight()) {
        best = connection;
      }
    }
    return best;
  }
}
