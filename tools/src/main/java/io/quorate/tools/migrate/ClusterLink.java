package io.quorate.tools.migrate;

import io.quorate.client.Session;
import io.quorate.migrate.rows.CqlCluster;
import io.quorate.migrate.schema.Catalog;
import io.quorate.migrate.schema.ClusterFacts;
import io.quorate.migrate.schema.ClusterSchema;
import io.quorate.migrate.schema.MigratedCluster;
import io.quorate.migrate.schema.OwnPermissions;
import io.quorate.migrate.schema.Remark;
import io.quorate.migrate.schema.TargetChanges;
import io.quorate.migrate.schema.TargetStatement;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.ClientCredentials;
import java.util.List;

/**
 * The connection to one of the two clusters.
 *
 * @param side "the source" or "the target"
 */
record ClusterLink(String side, Session session, ClientCredentials login, boolean hasCertificate)
    implements AutoCloseable {
  Catalog catalog() {
    return Catalog.of(session);
  }

  ClusterSchema schema() {
    return ClusterSchema.read(catalog());
  }

  /** Executes statements in this cluster, and returns a remark for each one that it refuses. */
  List<Remark> change(ClusterFacts facts, List<TargetStatement> statements)
      throws InterruptedException {
    return new TargetChanges(session, facts).run(statements);
  }

  /**
   * @param concurrency the largest number of requests in progress
   */
  CqlCluster cluster(ConsistencyLevel level, int concurrency) {
    return new CqlCluster(side, session, level, concurrency);
  }

  MigratedCluster read(boolean withRoles) {
    OwnPermissions own = OwnPermissions.read(catalog(), login.user(), hasCertificate);
    return MigratedCluster.read(catalog(), side, own, withRoles);
  }

  @Override
  public void close() {
    session.close();
  }
}
