package io.quorate.environment;

import io.quorate.environment.FileSystem.StoredFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * Named objects that are written whole and never changed, with the guarantees of S3 and no more.
 *
 * <p>A key is a path such as {@code files/7.sst}. A <em>folder</em> is the part of a key before a
 * slash, or empty for all keys. The outcome of a call that has failed is unknown: the object may
 * have been stored or deleted all the same. All calls block, and must not be made on a shard. Safe
 * for concurrent use.
 */
public interface ObjectStore extends Closeable {
  /** The limit of {@link #get(String)}. */
  int MAX_SMALL_BYTES = 256 << 20;

  /** An object of a listing, with the size that it takes in the store. */
  record Entry(String key, long storedBytes, Tier tier) {
    public Entry(String key, long storedBytes) {
      this(key, storedBytes, Tier.WARM);
    }
  }

  /** The answer of {@link #isCold}, as far as a listing shows it. */
  enum Tier {
    WARM,
    COLD,
    UNKNOWN
  }

  /** Returns the full name of an object or folder, for messages: {@code s3://bucket/key}. */
  String describe(String key);

  /**
   * Begins an object, which is written from its first byte to its last. {@link StoredFile#sync}
   * completes it, and replaces an object with the same key. If the file is closed before that, the
   * upload is given up.
   *
   * @param sizeBytes the expected size; the object may be a hundredth larger
   */
  StoredFile upload(String key, long sizeBytes) throws IOException;

  /**
   * Opens an object for reading. The file is not thread-safe.
   *
   * @throws NoSuchFileException when there is no such object
   */
  StoredFile open(String key) throws IOException;

  /**
   * Stores a small object unless the key has one. Of several callers with different bytes, at most
   * one succeeds. Callers at the same moment may all fail. The object is not encrypted.
   *
   * @return the object that the key has now, which equals {@code bytes} if the claim has succeeded
   */
  byte[] claim(String key, byte[] bytes) throws IOException;

  /** Returns all objects in a folder and below it, ordered by key. */
  List<Entry> list(String folder) throws IOException;

  /** Returns the names of the objects and folders directly in a folder, sorted. */
  List<String> children(String folder) throws IOException;

  /** Deletes an object. Does nothing if there is none. */
  void delete(String key) throws IOException;

  /** Frees the space of unfinished uploads in a folder and below it. Running uploads then fail. */
  void abortUploads(String folder) throws IOException;

  /** Returns this store without encryption, for objects that people read. */
  default ObjectStore unencrypted() {
    return this;
  }

  /** Returns whether an object is encrypted otherwise than a new one would be. */
  default boolean hasOutdatedEncryption(String key) throws IOException {
    return false;
  }

  /**
   * Returns whether an object is in a storage class whose reads fail with a {@link
   * ColdObjectException}. An object that was thawed for some days still counts as cold.
   */
  default boolean isCold(String key) throws IOException {
    return false;
  }

  default boolean exists(String key) throws IOException {
    try {
      unencrypted().open(key).close();
      return true;
    } catch (NoSuchFileException absent) {
      return false;
    }
  }

  /** Stores a small object, or replaces it. */
  default void put(String key, byte[] bytes) throws IOException {
    try (StoredFile object = upload(key, bytes.length)) {
      object.write(ByteBuffer.wrap(bytes), 0);
      object.sync();
    }
  }

  /**
   * Reads a small object.
   *
   * @throws NoSuchFileException when there is no such object
   */
  default byte[] get(String key) throws IOException {
    return get(key, MAX_SMALL_BYTES);
  }

  /**
   * Reads an object whose size has a known limit.
   *
   * @throws NoSuchFileException when there is no such object
   * @throws CorruptFileException when it is larger
   */
  default byte[] get(String key, int maxBytes) throws IOException {
    try (StoredFile object = open(key)) {
      if (object.size() > maxBytes) {
        throw new CorruptFileException(
            Path.of(describe(key)), "it is too large: " + object.size() + " bytes");
      }
      ByteBuffer bytes = ByteBuffer.allocate((int) object.size());
      object.readFully(bytes, 0);
      return bytes.array();
    }
  }

  /** Returns the key of a name in a folder. */
  static String key(String folder, String name) {
    return folder.isEmpty() ? name : folder + "/" + name;
  }
}
