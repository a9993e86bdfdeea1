package io.quorate.metadata.roles;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;
import javax.crypto.Cipher;
import javax.crypto.IllegalBlockSizeException;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's key for the positions that clients keep: paging states, and cursors of change
 * feeds. A client can neither read a sealed position nor make one. Immutable.
 *
 * <pre>
 *   sealed := 2 u8 | key id i32 | wrapped (subject id | length i32 | position | zeros)
 * </pre>
 *
 * <p>AES key wrap (NIST SP 800-38F) encrypts and authenticates without a nonce, so the key needs no
 * rotation after some number of pages. The zeros hide the length of a row's key.
 *
 * @param id is no secret. It tells the position of another cluster from a damaged one
 * @param key in Base64
 * @param earlierReaders by table, the IDs of the roles that could follow its feed before the
 *     cluster had a seal. They may have stored cursors that are not sealed
 */
public record Seal(int id, String key, SortedMap<UUID, SortedSet<UUID>> earlierReaders) {
  /** The number of random bytes that {@link #of} needs. */
  public static final int SECRET_BYTES = Integer.BYTES + 32;

  private static final byte FORMAT = 2;
  private static final int HEAD_BYTES = 1 + Integer.BYTES;
  private static final int INNER_HEAD_BYTES = 16 + Integer.BYTES;
  private static final int STEP_BYTES = 256;

  public static Seal of(byte[] secret, SortedMap<UUID, SortedSet<UUID>> earlierReaders) {
    byte[] key = Arrays.copyOfRange(secret, Integer.BYTES, SECRET_BYTES);
    return new Seal(
        ByteBuffer.wrap(secret).getInt(), Base64.getEncoder().encodeToString(key), earlierReaders);
  }

  /** Returns whether bytes begin as a sealed position does. All other positions begin with 1. */
  public static boolean isSealed(byte[] bytes) {
    return bytes.length > HEAD_BYTES && bytes[0] == FORMAT;
  }

  /** Returns whether a sealed position names this key. */
  public boolean hasMade(byte[] sealed) {
    return ByteBuffer.wrap(sealed).getInt(1) == id;
  }

  public boolean isEarlierReader(UUID table, Access reader) {
    return earlierReaders.getOrDefault(table, Collections.emptySortedSet()).contains(reader.id());
  }

  /**
   * Seals a position.
   *
   * @param subject the position opens only for the same subject, such as a table
   */
  public byte[] close(UUID subject, byte[] position) {
    int size = Math.ceilDiv(INNER_HEAD_BYTES + position.length, STEP_BYTES) * STEP_BYTES;
    ByteBuffer inner = ByteBuffer.allocate(size);
    inner.putLong(subject.getMostSignificantBits()).putLong(subject.getLeastSignificantBits());
    inner.putInt(position.length).put(position);
    try {
      byte[] wrapped = cipher(Cipher.ENCRYPT_MODE).doFinal(inner.array());
      return ByteBuffer.allocate(HEAD_BYTES + wrapped.length)
          .put(FORMAT)
          .putInt(id)
          .put(wrapped)
          .array();
    } catch (GeneralSecurityException e) {
      throw unexpected(e);
    }
  }

  /** Returns a sealed position; null if it was changed, or has another key or subject. */
  public byte @Nullable [] open(UUID subject, byte[] sealed) {
    if (sealed.length < HEAD_BYTES + STEP_BYTES || !hasMade(sealed)) {
      return null;
    }
    ByteBuffer inner;
    try {
      Cipher cipher = cipher(Cipher.DECRYPT_MODE);
      inner = ByteBuffer.wrap(cipher.doFinal(sealed, HEAD_BYTES, sealed.length - HEAD_BYTES));
    } catch (IllegalBlockSizeException changed) { // the JDK's report of a failed integrity check
      return null;
    } catch (GeneralSecurityException e) {
      throw unexpected(e);
    }
    return new UUID(inner.getLong(), inner.getLong()).equals(subject)
        ? Arrays.copyOfRange(inner.array(), INNER_HEAD_BYTES, INNER_HEAD_BYTES + inner.getInt())
        : null;
  }

  private Cipher cipher(int mode) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/KW/NoPadding");
    cipher.init(mode, new SecretKeySpec(Base64.getDecoder().decode(key), "AES"));
    return cipher;
  }

  private static IllegalStateException unexpected(GeneralSecurityException e) {
    return new IllegalStateException("every JDK has AES key wrap", e);
  }

  @Override
  public String toString() {
    return "seal " + Integer.toHexString(id);
  }
}
