package io.quorate.cql.roles;

import static java.util.Objects.requireNonNullElse;

import io.quorate.cql.parser.ParsedStatement.Password;
import io.quorate.cql.parser.ParsedStatement.RoleOptions;
import io.quorate.cql.request.RequestException;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Cidr;
import io.quorate.metadata.roles.Credentials;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.RoleLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Validates the options of CREATE ROLE and ALTER ROLE, and applies them to a role. Stateless. */
final class RoleSettings {
  private static final String REQUESTS = "requests_per_second";
  private static final String CONNECTIONS = "connections";
  private static final String SCANS = "concurrent_scans";
  private static final String WORKLOAD = "workload";
  private static final String BATCH = "batch";
  private static final List<String> LIMITS = List.of(REQUESTS, CONNECTIONS, SCANS, WORKLOAD);
  private static final int MAX_NETWORKS = 256;

  private RoleSettings() {}

  /**
   * @param passwordHash the hash of the new password, if the options have one
   * @param tokenHash the hash of the new token; empty if the options remove the token
   * @throws RequestException if an option is invalid
   */
  static Role apply(
      RoleOptions options,
      Role role,
      String passwordHash,
      String tokenHash,
      ClusterMetadata metadata) {
    Credentials credentials = role.credentials();
    if (options.password() != null) {
      check(options.password());
      credentials = credentials.withPasswordHash(passwordHash);
    }
    if (options.hasToken() != null) {
      credentials = credentials.withTokenHash(tokenHash);
    }
    return role.with(credentials)
        .with(limits(options, role.limits(), metadata))
        .withStatus(
            requireNonNullElse(options.login(), role.canLogin()),
            requireNonNullElse(options.superuser(), role.isSuperuser()));
  }

  private static void check(Password password) {
    if (password.form() == Password.Form.HASHED && !Passwords.isHash(password.text())) {
      throw RequestException.invalid(
          "Invalid hashed password value. Please use bcrypt, with a cost of at most "
              + Passwords.MAX_COST);
    }
    String flaw = password.form() == Password.Form.PLAIN ? Passwords.flaw(password.text()) : "";
    if (!flaw.isEmpty()) {
      throw RequestException.invalid(flaw);
    }
  }

  private static RoleLimits limits(RoleOptions options, RoleLimits old, ClusterMetadata metadata) {
    Map<String, String> numbers = requireNonNullElse(options.limits(), Map.of());
    for (String key : numbers.keySet()) {
      if (!LIMITS.contains(key)) {
        throw RequestException.invalid(
            "Unknown option '" + key + "' of a role; the options are " + String.join(", ", LIMITS));
      }
    }
    return new RoleLimits(
        options.datacenters() == null ? old.datacenters() : known(options.datacenters(), metadata),
        options.networks() == null ? old.networks() : networks(options.networks()),
        number(numbers, REQUESTS, old.requestsPerSecond()),
        number(numbers, CONNECTIONS, old.connections()),
        number(numbers, SCANS, old.concurrentScans()),
        isBatch(numbers.get(WORKLOAD), old.isBatch()));
  }

  private static boolean isBatch(@Nullable String text, boolean otherwise) {
    return switch (text) {
      case null -> otherwise;
      case BATCH -> true;
      case "interactive" -> false;
      default ->
          throw RequestException.invalid(
              WORKLOAD + " is '" + text + "'; 'batch' or 'interactive' is expected");
    };
  }

  private static int number(Map<String, String> numbers, String key, int otherwise) {
    String text = numbers.get(key);
    if (text != null && !text.matches("\\d{1,9}")) {
      throw RequestException.invalid(
          key + " is '" + text + "'; a whole number is expected, or 0 for no limit");
    }
    return text == null ? otherwise : Integer.parseInt(text);
  }

  private static List<String> known(List<String> datacenters, ClusterMetadata metadata) {
    List<String> unknown = new ArrayList<>(datacenters);
    unknown.removeAll(metadata.members().stream().map(NodeInfo::datacenter).toList());
    if (!unknown.isEmpty()) {
      throw RequestException.invalid(
          "Invalid value(s) for DATACENTERS '"
              + unknown
              + "',All values must be valid datacenters");
    }
    return datacenters;
  }

  private static List<Cidr> networks(List<String> texts) {
    if (texts.size() > MAX_NETWORKS) {
      throw RequestException.invalid("A role can have at most " + MAX_NETWORKS + " CIDRs");
    }
    List<Cidr> networks = new ArrayList<>();
    for (String text : texts) {
      try {
        networks.add(Cidr.parse(text));
      } catch (IllegalArgumentException e) {
        throw RequestException.invalid(
            "'"
                + text
                + "' is not a network such as '10.1.0.0/16'. There are no named CIDR groups");
      }
    }
    return networks;
  }

  /** Returns the limits as LIST ROLES shows them in its column {@code options}. */
  static SortedMap<String, String> options(RoleLimits limits) {
    SortedMap<String, String> options = new TreeMap<>();
    options.put(REQUESTS, Integer.toString(limits.requestsPerSecond()));
    options.put(CONNECTIONS, Integer.toString(limits.connections()));
    options.put(SCANS, Integer.toString(limits.concurrentScans()));
    options.values().removeIf("0"::equals);
    if (limits.isBatch()) {
      options.put(WORKLOAD, BATCH);
    }
    if (!limits.networks().isEmpty()) {
      options.put(
          "cidrs", String.join(", ", limits.networks().stream().map(Cidr::toString).toList()));
    }
    return options;
  }
}
