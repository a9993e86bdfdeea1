package io.quorate.gossip;

import io.quorate.environment.Endpoint;
import io.quorate.environment.NodeAddress;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node of the cluster, as it describes itself.
 *
 * @param hostId its identity, which survives restarts and changes of address
 * @param endpoint the address for other nodes
 * @param cqlAddress the address for clients
 * @param releaseVersion the version of its software
 * @param loadBytes the size of the data on its disk
 * @param metadataEpoch the latest metadata epoch that it has applied
 * @param schemaVersion the version of its schema; null if it has none yet, or if its release does
 *     not report it
 * @param builtViews the hash codes of the IDs of the materialized views that it has built
 * @param health {@link #HEALTHY}, or the name of the trouble that it has found in itself. A later
 *     release may send other names
 * @param storage the writes that its disk takes
 * @param diskMarks the last marks of its disk, which gossip only passes on; empty for none
 */
public record Member(
    UUID hostId,
    Endpoint endpoint,
    Endpoint cqlAddress,
    String datacenter,
    String rack,
    String releaseVersion,
    long loadBytes,
    long metadataEpoch,
    @Nullable UUID schemaVersion,
    Set<Integer> builtViews,
    String health,
    Storage storage,
    String diskMarks,
    Status status) {

  public static final String HEALTHY = "OK";

  /** More views would not fit into an attribute. */
  private static final int MAX_BUILT_VIEWS = 8_000;

  private static final int HASH_DIGITS = 2 * Integer.BYTES;

  /** The state that a node reports about itself. */
  public enum Status {
    RUNNING,
    /** Runs, but its port for clients is closed, as while it joins. */
    NO_CLIENTS,
    /** Has shut down. It is down until it starts again. */
    SHUTDOWN
  }

  /** The state of a node's disk, from the best to the worst. Gossip itself needs no disk. */
  public enum Storage {
    WORKING,
    /** The commit log or a flush fails. The node still follows the metadata, and can send rows. */
    REFUSES_ROWS,
    /** The disk hangs, or does not take the metadata. */
    STALLED,
    /** The node takes no metadata until a restart, because its Raft member has stopped. */
    RAFT_STOPPED
  }

  private static final String ENDPOINT = "ENDPOINT";
  private static final String CQL_ADDRESS = "CQL_ADDRESS";
  private static final String DATACENTER = "DC";
  private static final String RACK = "RACK";
  private static final String RELEASE_VERSION = "RELEASE_VERSION";
  private static final String LOAD_BYTES = "LOAD";
  private static final String METADATA_EPOCH = "EPOCH";
  private static final String SCHEMA_VERSION = "SCHEMA";
  private static final String BUILT_VIEWS = "VIEWS";
  private static final String HEALTH = "HEALTH";
  private static final String STORAGE = "STORAGE";
  private static final String STORAGE_CAUSE = "STORAGE_CAUSE";
  private static final String DISK_MARKS = "MARKS";
  private static final String RPC_READY = "RPC_READY";
  static final String STATUS = "STATUS";

  public NodeAddress address() {
    return new NodeAddress(hostId, endpoint);
  }

  /** Returns a copy with another load. */
  public Member withLoadBytes(long bytes) {
    return with(
        bytes, metadataEpoch, schemaVersion, builtViews, health, storage, diskMarks, status);
  }

  /** Returns a copy with another epoch. */
  public Member withMetadataEpoch(long epoch) {
    return with(loadBytes, epoch, schemaVersion, builtViews, health, storage, diskMarks, status);
  }

  /** Returns a copy with another schema version. */
  public Member withSchemaVersion(UUID version) {
    return with(loadBytes, metadataEpoch, version, builtViews, health, storage, diskMarks, status);
  }

  /** Returns a copy with other built views. */
  public Member withBuiltViews(Collection<UUID> views) {
    Set<Integer> hashes =
        views.stream().limit(MAX_BUILT_VIEWS).map(UUID::hashCode).collect(Collectors.toSet());
    return with(
        loadBytes, metadataEpoch, schemaVersion, hashes, health, storage, diskMarks, status);
  }

  public boolean hasBuilt(UUID view) {
    return builtViews.contains(view.hashCode());
  }

  /** Returns a copy with another health. */
  public Member withHealth(String newHealth) {
    return with(
        loadBytes, metadataEpoch, schemaVersion, builtViews, newHealth, storage, diskMarks, status);
  }

  /** Returns a copy with another state of the disk. */
  public Member withStorage(Storage newStorage) {
    return with(
        loadBytes, metadataEpoch, schemaVersion, builtViews, health, newStorage, diskMarks, status);
  }

  /** Returns a copy with other marks of the disk. */
  public Member withDiskMarks(String marks) {
    return with(
        loadBytes, metadataEpoch, schemaVersion, builtViews, health, storage, marks, status);
  }

  /** Returns a copy with another status. */
  public Member withStatus(Status newStatus) {
    return with(
        loadBytes, metadataEpoch, schemaVersion, builtViews, health, storage, diskMarks, newStatus);
  }

  /** Returns a copy with other values of the attributes that change while a node runs. */
  private Member with(
      long bytes,
      long epoch,
      @Nullable UUID version,
      Set<Integer> views,
      String newHealth,
      Storage newStorage,
      String marks,
      Status newStatus) {
    return new Member(
        hostId,
        endpoint,
        cqlAddress,
        datacenter,
        rack,
        releaseVersion,
        bytes,
        epoch,
        version,
        views,
        newHealth,
        newStorage,
        marks,
        newStatus);
  }

  /** The gossiped attributes, by name. */
  Map<String, String> attributes() {
    Map<String, String> attributes = new TreeMap<>();
    attributes.put(ENDPOINT, endpoint.toString());
    attributes.put(CQL_ADDRESS, cqlAddress.toString());
    attributes.put(DATACENTER, datacenter);
    attributes.put(RACK, rack);
    attributes.put(RELEASE_VERSION, releaseVersion);
    attributes.put(LOAD_BYTES, Long.toString(loadBytes));
    attributes.put(METADATA_EPOCH, Long.toString(metadataEpoch));
    if (schemaVersion != null) {
      attributes.put(SCHEMA_VERSION, schemaVersion.toString());
    }
    if (!builtViews.isEmpty()) {
      attributes.put(
          BUILT_VIEWS,
          builtViews.stream()
              .sorted()
              .map(HexFormat.of()::toHexDigits)
              .collect(Collectors.joining()));
    }
    attributes.put(HEALTH, health);
    attributes.put(STORAGE, storage.name());
    if (!diskMarks.isEmpty()) {
      attributes.put(DISK_MARKS, diskMarks);
    }
    // As in Cassandra, RPC_READY tells whether a running node serves clients.
    attributes.put(STATUS, (status == Status.SHUTDOWN ? status : Status.RUNNING).name());
    attributes.put(RPC_READY, Boolean.toString(status == Status.RUNNING));
    return attributes;
  }

  /**
   * The inverse of {@link #attributes}. Unknown attributes from later releases are ignored.
   *
   * @throws IllegalArgumentException when an attribute is missing or invalid
   */
  static Member parse(UUID hostId, Map<String, String> attributes) {
    String schemaVersion = attributes.get(SCHEMA_VERSION);
    Status status = Status.valueOf(required(attributes, STATUS));
    return new Member(
        hostId,
        Endpoint.parse(required(attributes, ENDPOINT), 0),
        Endpoint.parse(required(attributes, CQL_ADDRESS), 0),
        required(attributes, DATACENTER),
        required(attributes, RACK),
        required(attributes, RELEASE_VERSION),
        Long.parseLong(required(attributes, LOAD_BYTES)),
        Long.parseLong(required(attributes, METADATA_EPOCH)),
        schemaVersion == null ? null : UUID.fromString(schemaVersion),
        hashes(attributes.getOrDefault(BUILT_VIEWS, "")),
        attributes.getOrDefault(HEALTH, HEALTHY),
        // Release 0.5.0 has RAFT_STOPPED in an attribute of its own.
        storage(attributes.get(STORAGE_CAUSE), storage(attributes.get(STORAGE), Storage.WORKING)),
        attributes.getOrDefault(DISK_MARKS, ""),
        status == Status.RUNNING && "false".equals(attributes.get(RPC_READY))
            ? Status.NO_CLIENTS
            : status);
  }

  /** A later release may send an unknown state. */
  private static Storage storage(@Nullable String name, Storage otherwise) {
    return Stream.of(Storage.values())
        .filter(each -> each.name().equals(name))
        .findAny()
        .orElse(otherwise);
  }

  private static Set<Integer> hashes(String digits) {
    return IntStream.range(0, digits.length() / HASH_DIGITS)
        .mapToObj(i -> HexFormat.fromHexDigits(digits, i * HASH_DIGITS, (i + 1) * HASH_DIGITS))
        .collect(Collectors.toSet());
  }

  private static String required(Map<String, String> attributes, String name) {
    String value = attributes.get(name);
    if (value == null) {
      throw new IllegalArgumentException("attribute " + name + " is missing");
    }
    return value;
  }
}
