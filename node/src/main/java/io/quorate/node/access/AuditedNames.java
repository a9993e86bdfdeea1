package io.quorate.node.access;

import io.quorate.cql.system.SystemTables;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.node.config.AuditSettings;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.NodeService;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of each keyspace and role that is to be audited, but does not exist. Such a name is not
 * refused, because the keyspace or role may be created later. Owned by the first shard.
 */
final class AuditedNames implements NodeService {
  private static final Logger log = LoggerFactory.getLogger(AuditedNames.class);

  private final NodeCore node;
  private final AuditSettings settings;
  private final Set<String> reported = new HashSet<>();

  AuditedNames(NodeCore node, AuditSettings settings) {
    this.node = node;
    this.settings = settings;
  }

  @Override
  public void start() {
    if (!settings.keyspaces().isEmpty() || !settings.roles().isEmpty()) {
      node.onMetadata(this::check);
      check();
    }
  }

  private void check() {
    ClusterMetadata metadata = node.metadata();
    for (String name : settings.keyspaces()) {
      boolean exists = metadata.keyspace(name) != null || name.equals(SystemTables.AUTH);
      check("audit_keyspaces", name, exists);
    }
    for (String name : settings.roles()) {
      check("audit_roles", name, metadata.roles().named(name) != null);
    }
  }

  private void check(String key, String name, boolean exists) {
    if (exists || name.equals(AuditLog.ALL)) {
      reported.remove(key + name);
    } else if (reported.add(key + name)) {
      log.warn(
          "{} names '{}', which does not exist. The name has no effect until it is created."
              + " Check its spelling, including upper and lower case",
          key,
          name);
    }
  }
}
