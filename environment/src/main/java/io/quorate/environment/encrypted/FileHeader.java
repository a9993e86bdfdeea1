package io.quorate.environment.encrypted;

import static io.quorate.environment.FileSystem.BLOCK_BYTES;

import io.quorate.environment.Crc32c;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.Randomness;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The beginning of an encrypted file. Numbers are big-endian.
 *
 * <pre>
 * File    := copy | copy | page* or frame*          see {@link PageWriter} and {@link FrameWriter}
 * copy    := magic u64 ("QRTCRYPT") | version u16 (1) | id of the master key, 8 bytes
 *          | nonce, 12 random bytes | secret, encrypted with the master key | tag, 16 bytes
 *          | crc32c u32 of all before | zeros up to 4096 bytes
 * secret  := data key, 32 bytes | isLog u8 | marker u32 | fixedBytes i64
 * </pre>
 *
 * <p>Each copy has a block of the disk to itself. So damage in one block does not make the whole
 * file unreadable, and a rotation can replace one copy after the other, in place. The checksum
 * tells a damaged key id from the id of a missing key.
 *
 * @param key the data key, which encrypts the content
 * @param isLog true for frames, false for pages
 * @param marker a random number with which each frame begins; never 0
 * @param fixedBytes the size of a log that was reserved in advance; otherwise 0
 */
record FileHeader(AesKey key, boolean isLog, int marker, long fixedBytes) {
  static final int BYTES = 2 * BLOCK_BYTES;

  private static final int VERSION = 1;
  private static final int KEY_ID_AT = Long.BYTES + Short.BYTES;
  private static final int NONCE_AT = KEY_ID_AT + MasterKeys.ID_BYTES;
  private static final int SECRET_AT = NONCE_AT + AesKey.NONCE_BYTES;
  private static final int SECRET_BYTES = AesKey.BYTES + 1 + Integer.BYTES + Long.BYTES;
  private static final int CRC_AT = SECRET_AT + SECRET_BYTES + AesKey.TAG_BYTES;

  /** Returns the header of a new file, with a new data key. */
  static FileHeader create(Randomness random, boolean isLog, long fixedBytes) {
    AesKey key = new AesKey(random.secretBytes(AesKey.BYTES));
    return new FileHeader(key, isLog, (int) random.nextLong() | Integer.MIN_VALUE, fixedBytes);
  }

  /** Returns the block of a copy under the current master key. */
  byte[] encode(MasterKeys keys, Randomness random) {
    ByteBuffer secret = ByteBuffer.allocate(SECRET_BYTES).put(key.bytes());
    secret.put((byte) (isLog ? 1 : 0)).putInt(marker).putLong(fixedBytes);
    byte[] nonce = random.secretBytes(AesKey.NONCE_BYTES);
    ByteBuffer copy = ByteBuffer.allocate(BLOCK_BYTES);
    copy.putLong(FileSystem.ENCRYPTED_MAGIC).putShort((short) VERSION);
    copy.put(HexFormat.of().parseHex(keys.currentId())).put(nonce);
    keys.current().encrypt(nonce, secret.flip(), copy);
    return copy.putInt(Crc32c.of(copy.array(), 0, CRC_AT)).array();
  }

  /** The first two blocks of a file, which may be unencrypted or damaged. */
  static final class Copies {
    private final byte[] bytes = new byte[BYTES];

    /**
     * Reads the blocks.
     *
     * @param buffer has the size of the header, and the alignment that the file needs
     */
    Copies(StoredFile file, ByteBuffer buffer) throws IOException {
      int count = file.read(buffer.clear(), 0);
      buffer.get(0, bytes, 0, Math.max(0, count));
    }

    /**
     * Returns whether the file begins like an encrypted one. The second block alone proves nothing:
     * in an unencrypted file it may have any bytes that a client has written.
     */
    boolean hasMagic() {
      return ByteBuffer.wrap(bytes).getLong(0) == FileSystem.ENCRYPTED_MAGIC;
    }

    /** Fails for a file that a later release has written. */
    void checkVersion(Path path) throws IOException {
      int version = ByteBuffer.wrap(bytes).getChar(Long.BYTES);
      if (hasMagic() && keyId(0) != null && version != VERSION) {
        throw new IOException(
            path + " has version " + version + " of the encryption; this release reads " + VERSION);
      }
    }

    /** Returns the master key that copy 0 or 1 names; null if the copy is damaged. */
    @Nullable String keyId(int copy) {
      int at = copy * BLOCK_BYTES;
      return ByteBuffer.wrap(bytes).getInt(at + CRC_AT) == Crc32c.of(bytes, at, CRC_AT)
          ? HexFormat.of().formatHex(bytes, at + KEY_ID_AT, at + NONCE_AT)
          : null;
    }

    /** Decrypts copy 0 or 1; null if it is damaged, or if its master key is missing. */
    @Nullable FileHeader decrypt(int copy, MasterKeys keys) {
      String id = keyId(copy);
      AesKey master = id == null ? null : keys.find(id);
      int at = copy * BLOCK_BYTES;
      byte[] nonce = Arrays.copyOfRange(bytes, at + NONCE_AT, at + SECRET_AT);
      byte[] secret = new byte[SECRET_BYTES];
      if (master == null
          || !master.decrypt(nonce, bytes, at + SECRET_AT, CRC_AT - SECRET_AT, secret)) {
        return null;
      }
      ByteBuffer in = ByteBuffer.wrap(secret).position(AesKey.BYTES);
      AesKey key = new AesKey(Arrays.copyOf(secret, AesKey.BYTES));
      return new FileHeader(key, in.get() == 1, in.getInt(), in.getLong());
    }

    /** Decrypts one of the copies; null if that is impossible. */
    @Nullable FileHeader decrypt(MasterKeys keys) {
      FileHeader first = decrypt(0, keys);
      return first != null ? first : decrypt(1, keys);
    }

    /**
     * Returns the master key of the file; null if it is unencrypted or both copies are damaged. If
     * the copies differ, a key that can be used is preferred.
     */
    @Nullable String keyId(MasterKeys keys) {
      for (int copy = 0; copy < 2; copy++) {
        if (decrypt(copy, keys) != null) {
          return keyId(copy);
        }
      }
      for (int copy = 0; copy < 2 && hasMagic(); copy++) {
        String id = keyId(copy);
        if (id != null && keys.find(id) == null) {
          return id;
        }
      }
      return null;
    }

    /** Returns whether both copies are intact and under the current master key. */
    boolean areCurrent(MasterKeys keys) {
      return keys.currentId().equals(keyId(0)) && keys.currentId().equals(keyId(1));
    }
  }
}
