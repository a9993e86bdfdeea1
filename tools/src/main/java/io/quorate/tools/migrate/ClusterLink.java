package io.quorate.tools.migrate;

import io.quorate.client.Session;
import io.quorate.migrate.schema.Catalog;
import io.quorate.migrate.schema.MigratedCluster;
import io.quorate.migrate.schema.OwnPermissions;
import io.quorate.tools.ClientCredentials;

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

  MigratedCluster read(boolean withRoles) {
    OwnPermissions own = OwnPermissions.read(catalog(), login.user(), hasCertificate);
    return MigratedCluster.read(catalog(), side, own, withRoles);
  }

  @Override
  public void close() {
    session.close();
  }
}
