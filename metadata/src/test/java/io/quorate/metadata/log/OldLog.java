package io.quorate.metadata.log;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The commands of a cluster that has lived through some releases, with the results that these
 * releases have computed. The files in {@link #FOLDER} are never changed.
 *
 * <pre>
 *   log := gzip of (length u16 | command | crc32c of the snapshot after it, u16)*
 * </pre>
 */
record OldLog(List<Entry> entries) {
  static final Path FOLDER = Path.of("src/test/golden");

  record Entry(byte[] command, int checksum) {}

  static int checksum(byte[] snapshot) {
    CRC32C crc = new CRC32C();
    crc.update(snapshot);
    return (int) crc.getValue() & 0xFFFF;
  }

  static OldLog read(Path file) throws IOException {
    List<Entry> entries = new ArrayList<>();
    try (GZIPInputStream packed = new GZIPInputStream(Files.newInputStream(file))) {
      DataInputStream in = new DataInputStream(new ByteArrayInputStream(packed.readAllBytes()));
      while (in.available() > 0) {
        entries.add(new Entry(in.readNBytes(in.readUnsignedShort()), in.readUnsignedShort()));
      }
    }
    return new OldLog(entries);
  }

  void write(Path file) throws IOException {
    try (DataOutputStream out =
        new DataOutputStream(new GZIPOutputStream(Files.newOutputStream(file)))) {
      for (Entry entry : entries) {
        out.writeShort(entry.command.length);
        out.write(entry.command);
        out.writeShort(entry.checksum);
      }
    }
  }
}
