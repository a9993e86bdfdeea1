package io.quorate.migrate.files;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/** A connection to the reader, with one request and its answer. Used by one thread. */
final class ReaderRequest implements Closeable {
  static final int OPEN = 1;
  static final int SCAN = 2;
  static final int TYPES = 3;
  static final int WRITERS = 4;

  static final int END = 0;
  private static final int FAILED = 1;
  private static final int TEXT = 2;

  private static final int BUFFER_BYTES = 64 << 10;

  private final SocketChannel channel;
  private final DataOutputStream out;
  private final DataInputStream in;

  ReaderRequest(SocketChannel channel, int kind, int table) throws IOException {
    this.channel = channel;
    this.out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)));
    this.in =
        new DataInputStream(
            new BufferedInputStream(Channels.newInputStream(channel), BUFFER_BYTES));
    out.writeByte(kind);
    out.writeInt(table);
  }

  /** Returns the stream for the rest of the request. */
  DataOutputStream out() {
    return out;
  }

  /** Ends the request, and returns the stream of the answer. */
  DataInputStream send() throws IOException {
    out.flush();
    return in;
  }

  /** Reads the first byte of the next item of the answer. */
  int nextTag() throws IOException {
    int tag = in.readByte();
    if (tag == FAILED) {
      throw new BadFiles(in.readUTF());
    }
    return tag;
  }

  /** Ends the request, and reads an answer that consists of texts. */
  List<String> texts() throws IOException {
    send();
    List<String> texts = new ArrayList<>();
    while (nextTag() == TEXT) {
      texts.add(in.readUTF());
    }
    return texts;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
