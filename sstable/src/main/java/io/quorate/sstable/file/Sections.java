package io.quorate.sstable.file;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.Crc32c;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.OtherVersionException;
import io.quorate.sstable.block.BlockCompression;
import io.quorate.sstable.block.DictionaryCache;
import io.quorate.sstable.block.StoredBlock;
import io.quorate.sstable.block.StoredDictionary;
import io.quorate.sstable.row.ByteReader;
import io.quorate.sstable.row.ByteWriter;
import io.quorate.sstable.row.MalformedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The named sections at the end of an SSTable. Each section is one {@link StoredBlock}. A reader
 * asks for the sections that it knows and ignores the others, so a new section needs no new version
 * of the format.
 *
 * <pre>
 * End      := section* | contents | footer
 * Contents := (nameLength uvarint | name | position i64 | storedLength u32)*      a stored block
 * Footer   := contentsPosition i64 | contentsLength u32 | version u16 | reserved u16 (0)
 *           | crc32c u32 over the footer so far | magic u64
 * </pre>
 */
final class Sections {
  /** Follows the last data block; see {@link BlockSearch}. */
  static final String END_OF_DATA = "end";

  static final String FILTER = "filter";
  static final String STATISTICS = "statistics";
  static final String INDEX = "index";
  static final String TOKENS = "tokens";
  static final String DICTIONARY = "dictionary";

  /** The name of a secondary index's section is this prefix and the signature of the index. */
  static final String POSTINGS = "postings/";

  /** The same prefix for a vector index. */
  static final String CODES = "codes/";

  static final int FOOTER_BYTES = 28;

  /** "QUORATES". */
  private static final long MAGIC = 0x5155_4F52_4154_4553L;

  private static final int VERSION = 5;

  /** The version of a file with strong compression, which Quorate 0.1.0 cannot read. */
  private static final int STRONG_VERSION = 6;

  private static final int VERSION_OFFSET = 12;
  private static final int CRC_OFFSET = 16;

  private final Path path;
  private final StoredFile file;
  private final Map<String, Extent> extents = new LinkedHashMap<>();

  private Sections(Path path, StoredFile file) {
    this.path = path;
    this.file = file;
  }

  /**
   * Appends the table of contents and the footer, which end a file.
   *
   * @param position the position in the file of the next byte of {@code out}
   */
  static void writeEnd(
      Map<String, Extent> extents, long position, boolean isStrong, ByteWriter out) {
    ByteWriter contents = new ByteWriter(256);
    extents.forEach((name, extent) -> {
      byte[] encoded = name.getBytes(StandardCharsets.UTF_8);
      contents.putLengthPrefixed(encoded, 0, encoded.length);
      contents.putLong(extent.position());
      contents.putInt(extent.storedLength());
    });
    int length =
        StoredBlock.append(out, contents.bytes(), contents.length(), BlockCompression.NONE);
    int footer = out.length();
    out.putLong(position);
    out.putInt(length);
    out.putShort(isStrong ? STRONG_VERSION : VERSION);
    out.putShort(0);
    out.putInt(Crc32c.of(out.bytes(), footer, CRC_OFFSET));
    out.putLong(MAGIC);
  }

  /**
   * Reads the footer and the table of contents.
   *
   * @throws CorruptFileException if one of them is damaged
   */
  static Sections read(Path path, StoredFile file) throws IOException {
    byte[] footer = readFooter(path, file);
    byte[] contents =
        StoredBlock.read(
            path, file, ByteReader.longAt(footer, 0), ByteReader.intAt(footer, Long.BYTES));
    Sections sections = new Sections(path, file);
    ByteReader in = new ByteReader();
    in.over(contents, 0, contents.length);
    try {
      while (in.hasRemaining()) {
        String name = new String(in.readBytes(in.readLength()), StandardCharsets.UTF_8);
        sections.extents.put(name, new Extent(in.readLong(), in.readInt()));
      }
    } catch (MalformedException e) {
      throw new CorruptFileException(path, "its table of contents is malformed: " + e.getMessage());
    }
    return sections;
  }

  private static byte[] readFooter(Path path, StoredFile file) throws IOException {
    long size = file.size();
    if (size < FOOTER_BYTES) {
      throw new CorruptFileException(path, "it has only " + size + " bytes");
    }
    byte[] footer = new byte[FOOTER_BYTES];
    file.readFully(ByteBuffer.wrap(footer), size - FOOTER_BYTES);
    if (ByteReader.longAt(footer, FOOTER_BYTES - Long.BYTES) != MAGIC) {
      throw new CorruptFileException(path, "it has no footer");
    }
    if (Crc32c.of(footer, 0, CRC_OFFSET) != ByteReader.intAt(footer, CRC_OFFSET)) {
      throw new CorruptFileException(path, "checksum of the footer is wrong");
    }
    int version = ByteReader.unsignedShortAt(footer, VERSION_OFFSET);
    if (version != VERSION && version != STRONG_VERSION) {
      throw new OtherVersionException(path, version, STRONG_VERSION);
    }
    return footer;
  }

  /** Returns the names of all sections, in the order of the file. */
  Set<String> names() {
    return extents.keySet();
  }

  Extent extent(String name) throws CorruptFileException {
    Extent extent = extents.get(name);
    if (extent == null) {
      throw new CorruptFileException(path, "it has no section '" + name + "'");
    }
    return extent;
  }

  /** Returns the dictionary of the file, without reading it; null if there is none. */
  @Nullable StoredDictionary dictionary(DictionaryCache cache) throws IOException {
    return extents.containsKey(DICTIONARY)
        ? new StoredDictionary(path, file, cache, content(DICTIONARY))
        : null;
  }

  /** Reads and verifies a section. */
  byte[] content(String name) throws IOException {
    Extent extent = extent(name);
    return StoredBlock.read(path, file, extent.position(), extent.storedLength());
  }
}
