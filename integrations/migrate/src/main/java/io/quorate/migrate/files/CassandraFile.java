package io.quorate.migrate.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * An SSTable of Cassandra: the files in one directory whose names begin alike, such as {@code
 * nb-17-big-}.
 *
 * @param data the file that ends with {@link #DATA}
 * @param identity is equal for copies of an SSTable. Names are not, because each node counts from 1
 */
public record CassandraFile(Path data, long sizeBytes, String identity, boolean isCompressed) {
  static final String DATA = "Data.db";
  private static final String DIGEST = "Digest.crc32";
  private static final String STATISTICS = "Statistics.db";
  private static final Pattern KNOWN_FORMAT =
      Pattern.compile("(m[a-e]|n[ab]|oa)-\\w+-big-Data\\.db|da-\\w+-bti-Data\\.db");
  private static final int BUFFER_BYTES = 1 << 20;
  private static final int IDENTITY_BYTES = 16;

  /** Returns whether this is a file of Cassandra 3. The names of its formats begin with m. */
  public boolean isOfCassandra3() {
    return String.valueOf(data.getFileName()).startsWith("m");
  }

  /** Checks that the SSTable has a known format, and all the parts that are needed. */
  static CassandraFile at(Path data) throws IOException {
    String name = data.getFileName().toString();
    if (!KNOWN_FORMAT.matcher(name).matches()) {
      throw new BadFiles(
          data
              + " has an unknown format. Files of Cassandra 3.0 to 5.0 can be read; for others, use --from without --files");
    }
    boolean isCompressed = !Files.exists(part(data, "CRC.db"));
    List<String> needed = new ArrayList<>(List.of(DATA, STATISTICS, DIGEST));
    needed.addAll(
        name.startsWith("da") ? List.of("Partitions.db", "Rows.db") : List.of("Index.db"));
    if (isCompressed) {
      needed.add("CompressionInfo.db");
    }
    for (String part : needed) {
      if (!Files.isRegularFile(part(data, part))) {
        throw new BadFiles(
            part(data, part)
                + " is missing, so its SSTable is incomplete. Copy all files of a snapshot");
      }
    }
    // Equal data can have other timestamps, because they are relative to one in the statistics.
    long sizeBytes = Files.size(data);
    String identity =
        hash(
            Files.readAllBytes(part(data, STATISTICS)),
            Files.readAllBytes(part(data, DIGEST)),
            Long.toString(sizeBytes).getBytes(StandardCharsets.UTF_8));
    return new CassandraFile(data, sizeBytes, identity, isCompressed);
  }

  private static Path part(Path data, String part) {
    String name = data.getFileName().toString();
    return data.resolveSibling(name.substring(0, name.length() - DATA.length()) + part);
  }

  static String hash(byte[]... parts) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      Arrays.stream(parts).forEach(digest::update);
      return HexFormat.of().formatHex(digest.digest(), 0, IDENTITY_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Compares all data with the checksum that Cassandra has stored.
   *
   * @param progress is told the number of bytes of each step
   */
  public void verify(LongConsumer progress) throws IOException {
    CRC32 checksum = new CRC32();
    ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, sizeBytes + 1));
    try (FileChannel channel = FileChannel.open(data)) {
      while (channel.read(buffer.clear()) >= 0) {
        progress.accept(buffer.position());
        checksum.update(buffer.flip());
      }
    }
    String stored = Files.readString(part(data, DIGEST), StandardCharsets.ISO_8859_1).strip();
    if (!stored.equals(Long.toString(checksum.getValue()))) {
      throw new BadFiles(
          data
              + " is damaged or truncated: it does not match the checksum in its "
              + DIGEST
              + ". Copy it again, or leave out this node if others have its rows");
    }
  }
}
