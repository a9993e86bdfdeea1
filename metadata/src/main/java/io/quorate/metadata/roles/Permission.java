package io.quorate.metadata.roles;

/** An action on a {@link Resource}. The metadata store the names: never rename one. */
public enum Permission {
  CREATE,
  ALTER,
  DROP,
  /** Read rows, or the state of the nodes. */
  SELECT,
  /** Write, delete and truncate rows, or give commands to the nodes. */
  MODIFY,
  /** Grant and revoke permissions, or a role. */
  AUTHORIZE,
  /** List roles and their permissions. */
  DESCRIBE,
  /** Call user functions. No resource has this permission yet. */
  EXECUTE,
  /** Read the true values of masked columns. */
  UNMASK,
  /** Use masked columns in conditions. */
  SELECT_MASKED
}
