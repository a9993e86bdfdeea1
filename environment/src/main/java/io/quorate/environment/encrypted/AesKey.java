package io.quorate.environment.encrypted;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** A key for AES-256-GCM (NIST SP 800-38D). Safe for concurrent use. */
final class AesKey {
  static final int BYTES = 32;
  static final int NONCE_BYTES = 12;
  static final int TAG_BYTES = 16;

  private static final ThreadLocal<Cipher> CIPHER = ThreadLocal.withInitial(AesKey::newCipher);

  private final SecretKeySpec key;

  AesKey(byte[] bytes) {
    this.key = new SecretKeySpec(bytes, "AES");
  }

  byte[] bytes() {
    return key.getEncoded();
  }

  /**
   * Encrypts the remaining bytes of a buffer, and appends a tag.
   *
   * @param nonce must never be used again with this key
   */
  void encrypt(byte[] nonce, ByteBuffer plaintext, ByteBuffer target) {
    try {
      cipher(Cipher.ENCRYPT_MODE, nonce).doFinal(plaintext, target);
    } catch (GeneralSecurityException e) {
      throw unexpected(e);
    }
  }

  /**
   * Decrypts bytes that end with their tag, to the beginning of an array.
   *
   * @return false if the bytes were changed, or belong to another key or nonce
   */
  boolean decrypt(byte[] nonce, byte[] stored, int offset, int length, byte[] target) {
    if (length < TAG_BYTES) {
      return false;
    }
    try {
      cipher(Cipher.DECRYPT_MODE, nonce).doFinal(stored, offset, length, target, 0);
      return true;
    } catch (AEADBadTagException e) {
      return false;
    } catch (GeneralSecurityException e) {
      throw unexpected(e);
    }
  }

  private Cipher cipher(int mode, byte[] nonce) throws GeneralSecurityException {
    Cipher cipher = CIPHER.get();
    cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    return cipher;
  }

  private static Cipher newCipher() {
    try {
      return Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException e) {
      throw unexpected(e);
    }
  }

  /** Every JDK has the algorithm, so a failure is a bug of the caller. */
  private static IllegalStateException unexpected(GeneralSecurityException e) {
    return new IllegalStateException("AES-GCM has failed", e);
  }
}
