package io.quorate.metadata;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * Binary encoding of {@link TableOptions}: the components in their order. The three booleans share
 * one byte, in the place of {@code cdc}.
 */
final class OptionsCodec {
  private static final int CDC = 1;
  private static final int NO_AUTO_SNAPSHOT = 2;
  private static final int NO_INCREMENTAL_BACKUPS = 4;

  private OptionsCodec() {}

  static void write(DataOutputStream out, TableOptions options) throws IOException {
    out.writeUTF(options.comment());
    out.writeDouble(options.bloomFilterFpChance());
    writeMap(out, options.caching());
    out.writeByte(
        (options.cdc() ? CDC : 0)
            | (options.allowAutoSnapshot() ? 0 : NO_AUTO_SNAPSHOT)
            | (options.incrementalBackups() ? 0 : NO_INCREMENTAL_BACKUPS));
    writeMap(out, options.compaction());
    writeMap(out, options.compression());
    out.writeDouble(options.crcCheckChance());
    out.writeInt(options.defaultTimeToLiveSeconds());
    out.writeInt(options.gcGraceSeconds());
    out.writeInt(options.memtableFlushPeriodMillis());
    out.writeInt(options.minIndexInterval());
    out.writeInt(options.maxIndexInterval());
    out.writeUTF(options.memtable());
    out.writeUTF(options.readRepair());
    out.writeUTF(options.speculativeRetry());
    out.writeUTF(options.additionalWritePolicy());
  }

  static TableOptions read(DataInputStream in) throws IOException {
    String comment = in.readUTF();
    double bloomFilterFpChance = in.readDouble();
    Map<String, String> caching = readMap(in);
    int flags = in.readUnsignedByte();
    return new TableOptions(
        comment,
        bloomFilterFpChance,
        caching,
        (flags & CDC) != 0,
        readMap(in),
        readMap(in),
        in.readDouble(),
        in.readInt(),
        in.readInt(),
        in.readInt(),
        in.readInt(),
        in.readInt(),
        in.readUTF(),
        in.readUTF(),
        in.readUTF(),
        in.readUTF(),
        (flags & NO_AUTO_SNAPSHOT) == 0,
        (flags & NO_INCREMENTAL_BACKUPS) == 0);
  }

  static void writeMap(DataOutputStream out, Map<String, String> map) throws IOException {
    out.writeInt(map.size());
    for (Map.Entry<String, String> entry : map.entrySet()) {
      out.writeUTF(entry.getKey());
      out.writeUTF(entry.getValue());
    }
  }

  static Map<String, String> readMap(DataInputStream in) throws IOException {
    Map<String, String> map = new TreeMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      map.put(in.readUTF(), in.readUTF());
    }
    return map;
  }
}
