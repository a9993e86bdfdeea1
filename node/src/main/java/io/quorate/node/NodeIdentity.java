package io.quorate.node;

import io.quorate.environment.Crc32c;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.Origin;
import io.quorate.node.config.AccessConfig;
import io.quorate.node.config.StartupException;
import io.quorate.node.identity.StoredRefusal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The identity of this node, stored in its data directory. The generation grows with each start,
 * even if the wall clock was set back.
 *
 * <pre>
 *   file `identity` := text lines `version 7`, `host_id UUID`, `cluster_name NAME`, `generation N`,
 *                      `state new`, `state member` or `state left`, `address HOST:PORT`,
 *                      `created TIME`, `disk SERIALS`, `release 5`, `crc32c HEX` over the bytes of
 *                      the lines before
 * </pre>
 *
 * <p>The version is that of the whole data directory. The file is written after the directories of
 * all other data were created. An identity without these directories, or directories without an
 * identity, show that a disk is not mounted.
 *
 * @param place tells this directory from its copies.
 */
public record NodeIdentity(
    UUID hostId, String clusterName, long generation, State state, Place place) {
  private static final String FILE = "identity";

  private static final int VERSION = 7;
  private static final Pattern FIRST_LINE = Pattern.compile("version ([0-9]{1,4})\n");
  private static final String RELEASE = "\nrelease 5\n";
  private static final String CRC = "crc32c ";

  /**
   * The address and the disk with which a node runs.
   *
   * @param address empty for a node that has no peers
   */
  public record Place(String address, Origin origin) {}

  /** The membership of the node, as far as it knows. */
  public enum State {
    /**
     * It started with an empty directory and may not vote in the metadata ring yet; see {@link
     * io.quorate.node.metadata.VotingRight}.
     */
    NEW,
    MEMBER,
    LEFT
  }

  /**
   * Checks the identity file, if there is one, and changes nothing.
   *
   * @return the generation of the last start; 0 without the file
   * @throws StartupException when it is damaged, or another version has written the directory
   */
  public static long check(FileSystem files, Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    return files.exists(file) ? parse(file, files.readAll(file)).generation : 0;
  }

  /** Returns whether 0.4.0 or an earlier release has run last. They write no line for it. */
  static boolean isWithoutMarks(FileSystem files, Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    return files.exists(file)
        && !new String(files.readAll(file), StandardCharsets.UTF_8).contains(RELEASE);
  }

  /**
   * Reads the identity and increases the generation, or creates one in an empty directory. The
   * caller must {@link #store} it.
   *
   * @param parts directories of the node's other data
   * @throws StartupException when the directory belongs to another cluster, or to a node that has
   *     left this one, or is a copy, damaged or incomplete
   */
  static NodeIdentity next(
      Environment environment, Path directory, List<Path> parts, String clusterName, Place place)
      throws IOException {
    FileSystem files = environment.files();
    Path file = directory.resolve(FILE);
    long now = environment.clock().wallSeconds();
    NodeIdentity identity;
    if (files.exists(file)) {
      NodeIdentity last = parse(file, files.readAll(file));
      for (Path part : parts) {
        if (!files.exists(part)) {
          throw new StartupException(
              part + " is missing, but " + file + " shows that it existed: is its disk mounted?");
        }
        // The mount point of a disk exists even if the disk is not mounted.
        if (last.state == State.MEMBER && files.list(part).isEmpty()) {
          throw new StartupException(
              part
                  + " is empty, but "
                  + file
                  + " shows that this node has data: is its disk mounted?");
        }
      }
      if (!last.clusterName.equals(clusterName)) {
        throw new StartupException(
            "data directory "
                + directory
                + " belongs to cluster '"
                + last.clusterName
                + "'; this node is configured for '"
                + clusterName
                + "': correct cluster_name or data_directory");
      }
      if (last.state == State.LEFT) {
        throw new StartupException(removed(last.hostId));
      }
      identity =
          new NodeIdentity(
              last.hostId,
              clusterName,
              Math.max(now, last.generation + 1),
              last.state,
              last.moveTo(place, files, directory));
    } else {
      for (Path part : parts) {
        if (!files.list(part).isEmpty()) {
          throw new StartupException(
              file
                  + " is missing, but "
                  + part
                  + " is not empty: put the file back, or replace this node with an empty"
                  + " data directory and replace_node");
        }
        files.createDirectories(part);
      }
      identity =
          new NodeIdentity(environment.random().nextUuid(), clusterName, now, State.NEW, place);
    }
    return identity;
  }

  /**
   * Returns the place to record, or refuses a copy. Its original may still run behind a partition,
   * where no peer can find it. Each side could then have a quorum. A copy may keep a loopback
   * address, which two members of one cluster cannot share.
   */
  private Place moveTo(Place now, FileSystem files, Path directory) {
    Path consent = directory.resolve(StoredRefusal.CONSENT_FILE);
    if (now.address.isEmpty()) {
      return place;
    } else if (place.address.isEmpty()
        || !place.origin.differsFrom(now.origin)
        || StoredRefusal.hasConsent(files, directory)) {
      return now;
    } else if (place.address.equals(now.address)
        && AccessConfig.isLoopback(Endpoint.parse(now.address, 1).host())) {
      return place; // it stays a copy
    }
    throw new StartupException(
        directory
            + " is a copy of the data directory of the node at "
            + place.address
            + (place.origin.created().equals(now.origin.created())
                ? " (it is on another disk)"
                : " (its file 'lock' is new)")
            + ", and only one of the two may ever run. If the original is off for good, create the"
            + " file "
            + consent
            + " and start again. To add a node, use an empty directory");
  }

  NodeIdentity store(FileSystem files, Path directory) throws IOException {
    StoredRefusal.useUpConsent(files, directory);
    note(state, files, directory);
    return this;
  }

  /** Returns the reason why a removed node cannot start. */
  static String removed(UUID hostId) {
    return "node "
        + hostId
        + " was removed from the cluster; to join again as a new node it needs an empty data"
        + " directory";
  }

  /** Records that the node is a member of its cluster and may vote. */
  void settle(FileSystem files, Path directory) throws IOException {
    note(State.MEMBER, files, directory);
  }

  /** Records that the node has left its cluster, so that it never serves its data again. */
  void leave(FileSystem files, Path directory) throws IOException {
    note(State.LEFT, files, directory);
  }

  private void note(State next, FileSystem files, Path directory) throws IOException {
    NodeIdentity changed = new NodeIdentity(hostId, clusterName, generation, next, place);
    files.replace(directory.resolve(FILE), changed.bytes());
  }

  private byte[] bytes() {
    String text =
        "version "
            + VERSION
            + "\nhost_id "
            + hostId
            + "\ncluster_name "
            + clusterName
            + "\ngeneration "
            + generation
            + "\nstate "
            + state.name().toLowerCase(Locale.ROOT)
            + "\naddress "
            + place.address
            + "\ncreated "
            + place.origin.created()
            + "\ndisk "
            + place.origin.disk()
            + RELEASE;
    int crc = Crc32c.of(text.getBytes(StandardCharsets.UTF_8));
    return (text + CRC + HexFormat.of().toHexDigits(crc) + "\n").getBytes(StandardCharsets.UTF_8);
  }

  private static NodeIdentity parse(Path file, byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    Matcher first = FIRST_LINE.matcher(text);
    int end = text.lastIndexOf(CRC);
    String lines = end < 0 ? "" : text.substring(0, end);
    int crc = Crc32c.of(lines.getBytes(StandardCharsets.UTF_8));
    if (!first.lookingAt() || !text.equals(lines + CRC + HexFormat.of().toHexDigits(crc) + "\n")) {
      throw new StartupException(file + " is damaged");
    }
    int version = Integer.parseInt(first.group(1));
    if (version != VERSION) {
      throw new StartupException(
          (version < VERSION
                  ? "data directory %s was written by an earlier version of Quorate: start it with"
                      + " that version, and copy its data to a new cluster with quorate migrate"
                  : "data directory %s was written by a later version of Quorate: start it with"
                      + " that version, or use an empty directory")
              .formatted(file.getParent()));
    }
    Map<String, String> fields = new LinkedHashMap<>();
    for (String line : text.lines().toList()) {
      int space = line.indexOf(' ');
      if (space > 0) {
        fields.put(line.substring(0, space), line.substring(space + 1));
      }
    }
    try {
      return new NodeIdentity(
          UUID.fromString(fields.getOrDefault("host_id", "")),
          fields.getOrDefault("cluster_name", ""),
          Long.parseLong(fields.getOrDefault("generation", "")),
          State.valueOf(fields.getOrDefault("state", "").toUpperCase(Locale.ROOT)),
          new Place(
              fields.getOrDefault("address", ""),
              new Origin(fields.getOrDefault("created", ""), fields.getOrDefault("disk", ""))));
    } catch (IllegalArgumentException e) {
      throw new StartupException(file + " is damaged: " + e.getMessage());
    }
  }
}
