package io.quorate.cql;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.coordinator.request.ClusterView;
import io.quorate.cql.expression.PlanSize;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.cql.system.SystemTables;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.Md5;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The prepared statements of a node, with plans that follow the schema. Safe for concurrent use.
 */
final class PreparedStatements {
  private static final int MAX_BYTES = 32 << 20;

  /** A prime, so that a client with a cycle of statements mostly gets each of them recorded. */
  private static final int RECORDED_SHARE = 31;

  private final ClusterView cluster;
  private final SystemTables system;
  private final Cache<Md5, PlannedStatement> cache =
      Caffeine.newBuilder()
          .maximumWeight(MAX_BYTES)
          // A statement that is heavier than the cache could be prepared, but never executed.
          .weigher((Md5 id, PlannedStatement each) -> Math.min(each.weightBytes(), MAX_BYTES / 2))
          .executor(Runnable::run)
          .build();

  /** The version of the schema at the last search for outdated plans. */
  private final AtomicReference<@Nullable UUID> searchedVersion = new AtomicReference<>();

  PreparedStatements(ClusterView cluster, SystemTables system) {
    this.cluster = cluster;
    this.system = system;
  }

  /**
   * Plans a statement, and keeps it.
   *
   * @param keyspace of names without one
   * @param isExact true to keep it under its {@link PlannedStatement#exactId}
   */
  PlannedStatement prepare(String text, @Nullable String keyspace, boolean isExact, PlanSize size) {
    PlannedStatement statement = Planner.prepare(text, schema(keyspace), size);
    keep(isExact ? statement.exactId() : statement.id(), statement);
    return statement;
  }

  /**
   * Returns a statement that another node has forwarded with its values.
   *
   * @throws RequestException if its markers have other types on this node
   */
  PlannedStatement forwarded(Md5 id, String text, @Nullable String keyspace, PlanSize size) {
    PlannedStatement known = current(id);
    PlannedStatement statement = known != null ? known : prepare(text, keyspace, false, size);
    if (!statement.id().equals(id)) {
      throw RequestException.invalid(
          "The types of the columns have changed while the statement was executed. It was not"
              + " applied; prepare it again");
    }
    return statement;
  }

  /**
   * Adds a plan. Its weight leaves out its tables, which it shares with the metadata. But an
   * outdated plan keeps old tables in memory, with the compiled patterns of their constraints. So
   * only those of one earlier schema stay. Clients prepare the other statements again.
   */
  private void keep(Md5 id, PlannedStatement statement) {
    ClusterMetadata metadata = cluster.metadata();
    UUID earlier = searchedVersion.getAndSet(metadata.schemaVersion());
    if (!metadata.schemaVersion().equals(earlier)) {
      cache
          .asMap()
          .values()
          .removeIf(each -> !each.schemaVersion().equals(earlier) && each.under(metadata) == null);
    }
    cache.put(id, statement);
  }

  private Schema schema(@Nullable String keyspace) {
    return new Schema(cluster.metadata(), system, keyspace);
  }

  /**
   * Returns the statement with an id, or null if it is unknown. It is planned again if the schema
   * has changed. If its markers have changed, it is removed, so that the client prepares it again.
   */
  private @Nullable PlannedStatement current(Md5 id) {
    PlannedStatement statement = cache.getIfPresent(id);
    ClusterMetadata metadata = cluster.metadata();
    if (statement == null || statement.isOf(metadata)) {
      return statement;
    }
    PlannedStatement renewed = statement.under(metadata);
    if (renewed == null) {
      // A long statement must not be planned on a shard. When the client prepares it again, another
      // thread plans it.
      if (statement.query().length() > QueryProcessor.SHORT_TEXT_LENGTH) {
        cache.asMap().remove(id, statement);
        return null;
      }
      renewed = Planner.prepare(statement.query(), schema(statement.keyspace()), new PlanSize());
      if (!renewed.acceptsValuesOf(statement) || !renewed.hasId(id)) {
        cache.asMap().remove(id, statement);
        return null;
      }
    }
    keep(id, renewed);
    return renewed;
  }

  /**
   * Returns the statement that a client executes.
   *
   * @throws RequestException if it is unknown, so that the client prepares it again
   */
  PlannedStatement known(Md5 id) {
    PlannedStatement statement = current(id);
    if (statement == null) {
      throw new RequestException(
          ErrorCode.UNPREPARED,
          "Prepared query with ID "
              + id
              + " not found (either the query was not prepared on this host (maybe the host has"
              + " been restarted?) or you have prepared too many queries and it has been evicted"
              + " from the internal cache)",
          new ErrorDetails.Unprepared(id));
    }
    return statement;
  }

  /**
   * As {@link #known(Md5)}, but only a sample of the executions counts for the eviction. To record
   * a use, the cache writes to memory that all shards share.
   *
   * @param executions number of earlier executions on the connection
   */
  PlannedStatement known(Md5 id, long executions) {
    PlannedStatement statement =
        executions % RECORDED_SHARE == 0 ? null : cache.policy().getIfPresentQuietly(id);
    return statement != null && statement.isOf(cluster.metadata()) ? statement : known(id);
  }
}
