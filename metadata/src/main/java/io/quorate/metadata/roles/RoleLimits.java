package io.quorate.metadata.roles;

import java.util.List;

/**
 * The limits for the clients that log in as a role. Roles do not inherit limits. Each number holds
 * for one node; 0 means no limit.
 *
 * @param datacenters the data centres whose nodes the clients may connect to; empty for all
 * @param networks the networks from which the clients may connect; empty for all
 * @param concurrentScans the number of reads without a partition key that may run at once
 * @param isBatch whether the requests get only a small share while those of other roles wait
 */
public record RoleLimits(
    List<String> datacenters,
    List<Cidr> networks,
    int requestsPerSecond,
    int connections,
    int concurrentScans,
    boolean isBatch) {
  public static final RoleLimits NONE = new RoleLimits(List.of(), List.of(), 0, 0, 0, false);

  public RoleLimits {
    datacenters = datacenters.stream().distinct().sorted().toList();
    networks = networks.stream().distinct().toList();
  }
}
