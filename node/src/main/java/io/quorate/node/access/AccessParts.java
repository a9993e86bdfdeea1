package io.quorate.node.access;

import io.quorate.cql.roles.Passwords;
import io.quorate.environment.Environment;
import io.quorate.node.config.AccessConfig;
import io.quorate.node.core.NodeCore;
import io.quorate.node.state.NodeService;
import io.quorate.node.state.ServiceGroup;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts with which a node checks logins, and records them.
 *
 * @param authenticator null if the node needs no login
 * @param logins null if the node needs no login
 */
public record AccessParts(
    Passwords passwords,
    AuditLog audit,
    List<NodeService> dataServices,
    @Nullable Authenticator authenticator,
    @Nullable LoginStart logins)
    implements ServiceGroup {

  /**
   * @param superuserPassword the configured password for the first superuser; null for none
   */
  public static AccessParts of(NodeCore node, @Nullable String superuserPassword) {
    Environment environment = node.environment();
    Passwords passwords =
        new Passwords(
            environment.shards(),
            environment.background().serial("passwords"),
            environment.random(),
            () -> node.settings().current().security().access().minPasswordLength());
    AccessConfig config = node.config().security().access();
    AuditLog audit = new AuditLog(environment, config.audit());
    List<NodeService> services = List.of(new AuditedNames(node, config.audit()));
    if (config.allowsAnonymous()) {
      return new AccessParts(passwords, audit, services, null, null);
    }
    Authenticator authenticator =
        new Authenticator(environment, node.ring(), node.self().datacenter(), passwords, audit);
    return new AccessParts(
        passwords,
        audit,
        services,
        authenticator,
        new LoginStart(node, passwords, authenticator, superuserPassword));
  }

  @Override
  public List<NodeService> metadataServices() {
    return logins == null ? List.of() : List.of(logins);
  }
}
