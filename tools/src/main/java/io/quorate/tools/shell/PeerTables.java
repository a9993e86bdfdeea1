package io.quorate.tools.shell;

import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.environment.Endpoint;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.TokenRing;
import io.quorate.metadata.schema.Replication;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.TableName;
import io.quorate.tools.cli.TextTable;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** Reads the nodes of the cluster from the system tables, and answers {@code SHOW REPLICAS}. */
final class PeerTables {
  private static final String SELECT =
      "SELECT host_id, data_center, rack, release_version, tokens, ";
  private static final String LOCAL =
      SELECT + "rpc_address AS native_address, rpc_port AS native_port FROM system.local";
  private static final String PEERS = SELECT + "native_address, native_port FROM system.peers_v2";
  private static final String USAGE =
      "SHOW REPLICAS takes a token and an optional keyspace;"
          + " EXPLAIN SELECT shows the replicas of a key";

  private PeerTables() {}

  /** Returns the nodes, the connected one first. Both of their endpoints are the CQL port. */
  static List<NodeInfo> nodes(Session session) {
    List<NodeInfo> nodes = new ArrayList<>();
    for (String query : List.of(LOCAL, PEERS)) {
      for (Row row : session.execute(Statement.of(query).withConsistency(ConsistencyLevel.ONE))) {
        if (row.value("host_id") instanceof UUID id
            && row.value("native_address") instanceof InetAddress host) {
          Endpoint address = new Endpoint(host.getHostAddress(), row.getInt("native_port"));
          nodes.add(
              new NodeInfo(
                  id,
                  address,
                  address,
                  String.valueOf(row.getString("data_center")),
                  String.valueOf(row.getString("rack")),
                  String.valueOf(row.getString("release_version")),
                  row.getSet("tokens", String.class).stream().map(Long::valueOf).toList()));
        }
      }
    }
    return nodes;
  }

  /**
   * Returns the replicas of a token as a table, the primary first.
   *
   * @param arguments the token, and optionally a keyspace
   */
  static TextTable replicas(Session session, String arguments) {
    String[] words = arguments.split("\\s+");
    if (words.length > 2
        || !words[0].matches("-?\\d{1,19}")
        || new BigInteger(words[0]).bitLength() >= Long.SIZE) {
      throw new CommandFailed(USAGE);
    }
    String keyspace = words.length == 2 ? TableName.unquoted(words[1]) : session.keyspace();
    if (keyspace == null) {
      throw new CommandFailed("name a keyspace after the token, or USE one");
    }
    TokenRing ring = new TokenRing(nodes(session));
    TextTable table = new TextTable("replica", "data centre", "rack");
    for (NodeInfo node :
        ring.replicas(replication(session, keyspace)).get(ring.rangeOf(Long.parseLong(words[0])))) {
      table.row(node.nativeTransport(), node.datacenter(), node.rack());
    }
    return table;
  }

  private static Replication replication(Session session, String keyspace) {
    Row row =
        session
            .execute(
                "SELECT replication FROM system_schema.keyspaces WHERE keyspace_name = ?", keyspace)
            .first();
    if (row == null) {
      throw new CommandFailed("keyspace " + keyspace + " does not exist");
    }
    Map<String, String> options =
        new TreeMap<>(row.getMap("replication", String.class, String.class));
    String strategy = String.valueOf(options.remove("class"));
    SortedMap<String, Integer> factors = new TreeMap<>();
    options.forEach((name, factor) -> factors.put(name, Integer.valueOf(factor)));
    if (strategy.endsWith("LocalStrategy")) {
      throw new CommandFailed("keyspace " + keyspace + " is not replicated: each node has its own");
    }
    return strategy.endsWith("SimpleStrategy")
        ? new Replication.Simple(factors.getOrDefault("replication_factor", 0))
        : new Replication.NetworkTopology(factors);
  }
}
