package io.quorate.environment.encrypted;

import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A store that encrypts each new object, in the format of an encrypted file. It reads encrypted and
 * unencrypted objects. Keys are not encrypted.
 */
record EncryptedObjects(EncryptedFiles files, ObjectStore unencrypted) implements ObjectStore {
  @Override
  public StoredFile upload(String key, long sizeBytes) throws IOException {
    return files.encrypting(unencrypted.upload(key, sizeBytes));
  }

  @Override
  public StoredFile open(String key) throws IOException {
    return files.decrypting(unencrypted.open(key), Path.of(describe(key)));
  }

  @Override
  public boolean hasOutdatedEncryption(String key) throws IOException {
    try (StoredFile stored = unencrypted.open(key)) {
      return !files.hasCurrentKey(stored);
    }
  }

  @Override
  public boolean isCold(String key) throws IOException {
    return unencrypted.isCold(key);
  }

  @Override
  public String describe(String key) {
    return unencrypted.describe(key);
  }

  @Override
  public byte[] claim(String key, byte[] bytes) throws IOException {
    return unencrypted.claim(key, bytes);
  }

  @Override
  public List<Entry> list(String folder) throws IOException {
    return unencrypted.list(folder);
  }

  @Override
  public List<String> children(String folder) throws IOException {
    return unencrypted.children(folder);
  }

  @Override
  public void delete(String key) throws IOException {
    unencrypted.delete(key);
  }

  @Override
  public void abortUploads(String folder) throws IOException {
    unencrypted.abortUploads(folder);
  }

  @Override
  public void close() throws IOException {
    unencrypted.close();
  }
}
