package io.quorate.migrate.schema;

/**
 * The source or the target, as it was when it was read.
 *
 * @param roles none if the roles do not move
 * @param own the rights of this program
 */
public record MigratedCluster(ClusterSchema schema, ClusterRoles roles, OwnPermissions own) {
  /** An empty Quorate cluster that does not run yet. */
  public static final MigratedCluster FUTURE_TARGET =
      new MigratedCluster(ClusterSchema.FUTURE_TARGET, ClusterRoles.NONE, OwnPermissions.ALL);

  /**
   * @param side "the source" or "the target"
   */
  public static MigratedCluster read(
      Catalog catalog, String side, OwnPermissions own, boolean withRoles) {
    ClusterSchema schema = ClusterSchema.read(catalog);
    return new MigratedCluster(
        schema,
        withRoles ? ClusterRoles.read(catalog, schema.facts(), side) : ClusterRoles.NONE,
        own);
  }
}
