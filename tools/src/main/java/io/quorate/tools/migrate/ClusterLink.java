package io.quorate.tools.migrate;

import io.quorate.client.Session;
import io.quorate.migrate.rows.CqlCluster;
import io.quorate.migrate.schema.Catalog;
import io.quorate.migrate.schema.MigratedCluster;
import io.quorate.migrate.schema.OwnPermissions;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.ClientCredentials;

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
