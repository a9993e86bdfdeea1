package io.quorate.environment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The format of a small file that is replaced as a whole at each change. After a crash it has
 * either the old or the new content. A damaged file is never read.
 *
 * <pre>
 * File := magic u32 | version u16 | body | crc32c u32 of all before
 * </pre>
 *
 * @param content the content, for error messages, such as "the manifest of a table"
 */
public record CheckedFile(String content, int magic, int version) {
  private static final int HEADER_BYTES = 6;
  private static final int CHECKSUM_BYTES = 4;

  /** Returns the bytes of a file. */
  public byte[] encode(ByteBuffer body) {
    ByteBuffer file = ByteBuffer.allocate(HEADER_BYTES + body.remaining() + CHECKSUM_BYTES);
    file.putInt(magic).putShort((short) version).put(body);
    return file.putInt(Crc32c.of(file.array(), 0, file.position())).array();
  }

  /** Replaces a file, durably. */
  public void write(FileSystem files, Path path, ByteBuffer body) throws IOException {
    files.replace(path, encode(body));
  }

  /**
   * Reads the body of a file.
   *
   * @throws CorruptFileException when it is damaged, or has another content
   * @throws MissingKeyException when it is encrypted, and the file system lacks its key
   * @throws OtherVersionException when another version has written it
   */
  public ByteBuffer read(FileSystem files, Path path) throws IOException {
    return decode(files.readAll(path), path);
  }

  /**
   * Returns the body, as {@link #read} does.
   *
   * @param path the origin of the bytes, for error messages
   */
  public ByteBuffer decode(byte[] bytes, Path path) throws IOException {
    if (bytes.length < HEADER_BYTES + CHECKSUM_BYTES) {
      throw new CorruptFileException(path, "it has only " + bytes.length + " bytes");
    }
    ByteBuffer file = ByteBuffer.wrap(bytes);
    if (file.getLong(0) == FileSystem.ENCRYPTED_MAGIC) {
      throw new MissingKeyException(path);
    }
    if (file.getInt(bytes.length - CHECKSUM_BYTES)
        != Crc32c.of(bytes, 0, bytes.length - CHECKSUM_BYTES)) {
      throw new CorruptFileException(path, "its checksum is wrong");
    }
    if (file.getInt() != magic) {
      throw new CorruptFileException(path, "it is not " + content);
    }
    int found = Short.toUnsignedInt(file.getShort());
    if (found != version) {
      throw new OtherVersionException(path, found, version);
    }
    return file.limit(bytes.length - CHECKSUM_BYTES).slice();
  }
}
