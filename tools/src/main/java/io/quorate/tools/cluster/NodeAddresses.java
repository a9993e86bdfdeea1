package io.quorate.tools.cluster;

import io.quorate.environment.Endpoint;
import io.quorate.node.config.NodeConfig;
import io.quorate.tools.cli.CommandFailed;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The addresses and ports of the nodes on one machine. Each node has a <em>slot</em>, counted from
 * 1; a new node has that of its number. Immutable.
 *
 * <p>Linux has all addresses that begin with 127, so each slot has its own one, and all have the
 * same ports. macOS has only 127.0.0.1. There the slots share it, and count up their ports.
 *
 * @param first the address of slot 1, to which the ports belong, too
 */
record NodeAddresses(
    String first, int nativePort, int adminPort, int internodePort, boolean isShared) {
  static final String LOOPBACK = "127.0.0.1";
  static final NodeAddresses DEFAULT = new NodeAddresses(LOOPBACK, 9042, 7080, 7000, false);

  /** The slots of a shared address. The next ports are for the proxy that a drill gives each. */
  static final int SHARED_SLOTS = 20;

  private static final int LAST_OCTET = 254;
  private static final int PORT_STEP = 100;

  /** Another cluster may have these slots, although its first nodes are down. */
  private static final int MIN_FREE_SLOTS = 9;

  NodeAddresses {
    if (!first.matches("\\d{1,3}\\.\\d{1,3}\\.\\d{1,3}\\.\\d{1,3}")) {
      throw new IllegalArgumentException("'" + first + "' is not an IPv4 address");
    }
  }

  /** Returns those of an existing cluster. */
  static NodeAddresses of(List<NodeDirectory> nodes) {
    NodeConfig config = nodes.getFirst().config();
    String first = config.addresses().listen();
    return new NodeAddresses(
        first,
        config.addresses().nativeTransportPort(),
        config.addresses().adminPort(),
        config.internode().port(),
        nodes.size() > 1
            ? nodes.get(1).config().addresses().listen().equals(first)
            : isAlone(first));
  }

  /** Returns whether this machine has an address, but not the next one. */
  private static boolean isAlone(String address) {
    return Ports.isLocal(address) && !Ports.isLocal(plus(address, 1));
  }

  /**
   * Chooses for a new cluster: the first of 127.0.0.1, 127.0.1.1 and so on from which on the
   * addresses have these ports free. If there is none, the nodes share 127.0.0.1.
   *
   * @param wanted the first address; null to choose it
   * @throws IllegalArgumentException if that is no IPv4 address
   */
  NodeAddresses choose(@Nullable String wanted, int nodeCount) {
    if (wanted != null) {
      NodeAddresses own = at(wanted, false);
      if (!isAlone(wanted)) {
        return own;
      }
      return wanted.equals(LOOPBACK) ? withFreePorts() : at(wanted, true);
    }
    List<Integer> ports = List.of(nativePort, adminPort, internodePort);
    return IntStream.range(0, 255)
        .mapToObj(subnet -> at("127.0." + subnet + ".1", false))
        .filter(each ->
            IntStream.rangeClosed(1, Math.clamp(nodeCount, MIN_FREE_SLOTS, LAST_OCTET))
                .allMatch(slot -> Ports.areFree(each.address(slot), ports)))
        .findFirst()
        .orElseGet(this::withFreePorts);
  }

  private NodeAddresses at(String address, boolean shares) {
    return new NodeAddresses(address, nativePort, adminPort, internodePort, shares);
  }

  private NodeAddresses withFreePorts() {
    // Reports leave out the default port, and the address alone would name all nodes.
    int forNodes = internodePort + (internodePort == Endpoint.INTERNODE_PORT ? PORT_STEP : 0);
    List<Integer> taken = new ArrayList<>();
    return new NodeAddresses(
        LOOPBACK,
        takePorts(nativePort, SHARED_SLOTS, taken),
        takePorts(adminPort, SHARED_SLOTS, taken),
        takePorts(forNodes, 2 * SHARED_SLOTS, taken),
        true);
  }

  /** Returns the first of some free ports in a row, and adds them to the taken ones. */
  private static int takePorts(int wanted, int count, List<Integer> taken) {
    for (int port = wanted; port + count <= 0x10000; port += PORT_STEP) {
      List<Integer> row = IntStream.range(port, port + count).boxed().toList();
      // macOS lets a program take a port at one address although another has it at all addresses.
      if (row.stream().noneMatch(taken::contains)
          && Ports.areFree(LOOPBACK, row)
          && Ports.areSilent(LOOPBACK, row)) {
        taken.addAll(row);
        return port;
      }
    }
    throw new CommandFailed(
        "%s has no %d consecutive free ports starting at %d; choose other ports"
            .formatted(LOOPBACK, count, wanted));
  }

  /** Tells the user how the chosen addresses differ from these, and why; empty if they do not. */
  String note(NodeAddresses chosen, int nodeCount) {
    if (!chosen.isShared) {
      return chosen.first.equals(first)
          ? ""
          : user(at(first, false), Math.clamp(nodeCount, MIN_FREE_SLOTS, LAST_OCTET))
              + "; using addresses from "
              + chosen.first
              + "\n";
    }
    String note = "";
    if (chosen.nativePort != nativePort || chosen.adminPort != adminPort) {
      note = user(at(chosen.first, true), SHARED_SLOTS) + "; using other ports\n";
    } else if (!isAlone(chosen.first)) {
      note = user(this, 1) + "; using other ports\n";
    }
    if (nodeCount > 1) {
      note +=
          (isAlone(chosen.first) ? "this machine lacks " + plus(chosen.first, 1) + ", so " : "")
              + "the nodes share the address "
              + chosen.first
              + "; each has ports of its own\n";
    }
    return note;
  }

  /** Names the first port of some slots that is in use. */
  private static String user(NodeAddresses wanted, int slots) {
    for (int slot = 1; slot <= slots; slot++) {
      int admin = wanted.port(wanted.adminPort, slot);
      int cql = wanted.port(wanted.nativePort, slot);
      List<Integer> ports =
          wanted.isShared ? List.of(cql, admin) : List.of(cql, admin, wanted.internodePort);
      String user = Ports.user(wanted.address(slot), ports, admin);
      if (user != null) {
        return user;
      }
    }
    return "the usual ports were not free";
  }

  int slots() {
    return isShared ? SHARED_SLOTS : LAST_OCTET - lastOctet(first) + 1;
  }

  int slotOf(NodeConfig node) {
    return isShared
        ? node.addresses().nativeTransportPort() - nativePort + 1
        : lastOctet(node.addresses().listen()) - lastOctet(first) + 1;
  }

  String address(int slot) {
    return isShared ? first : plus(first, slot - 1);
  }

  Endpoint internode(int slot) {
    return new Endpoint(address(slot), port(internodePort, slot));
  }

  /** Returns the configuration keys that put a node into a slot. */
  Map<String, String> keys(int slot) {
    Map<String, String> keys = new LinkedHashMap<>();
    keys.put("listen_address", address(slot));
    keys.put("native_transport_port", Integer.toString(port(nativePort, slot)));
    keys.put("admin_port", Integer.toString(port(adminPort, slot)));
    keys.put("internode_port", Integer.toString(port(internodePort, slot)));
    return keys;
  }

  private int port(int ofFirst, int slot) {
    return isShared ? ofFirst + slot - 1 : ofFirst;
  }

  private static String plus(String address, int count) {
    return address.substring(0, address.lastIndexOf('.') + 1) + (lastOctet(address) + count);
  }

  private static int lastOctet(String address) {
    return Integer.parseInt(address.substring(address.lastIndexOf('.') + 1));
  }
}
