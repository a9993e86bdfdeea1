package io.quorate.environment;

import io.quorate.environment.FileSystem.StoredFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An upload or a download. It refuses each operation that the subclass does not override. */
public abstract class ObjectFile implements StoredFile {
  protected ObjectFile() {}

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    throw refused();
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    throw refused();
  }

  @Override
  public void sync() throws IOException {
    throw refused();
  }

  @Override
  public final void truncate(long size) {
    throw refused();
  }

  @Override
  public final void preallocate(long size) {
    throw refused();
  }

  private static UnsupportedOperationException refused() {
    return new UnsupportedOperationException("an object is written once, and then only read");
  }

  @Override
  public final boolean readCached(byte[] target, int length, long position) {
    return false;
  }

  @Override
  public void close() throws IOException {}
}
