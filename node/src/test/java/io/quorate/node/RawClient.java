package io.quorate.node;

import io.quorate.protocol.Envelope;
import io.quorate.protocol.Opcode;
import io.quorate.protocol.ProtocolVersion;
import io.quorate.protocol.Request;
import io.quorate.protocol.RequestCodec;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResponseCodec;
import io.quorate.protocol.types.ByteSink;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import javax.net.SocketFactory;

/** A connection for requests that no driver would send. Uses version 4, without segments. */
public final class RawClient implements AutoCloseable {
  public static final int ERROR = 0x00;
  public static final int STARTUP = 0x01;
  public static final int READY = 0x02;
  public static final int AUTHENTICATE = 0x03;
  public static final int OPTIONS = 0x05;
  public static final int SUPPORTED = 0x06;
  public static final int QUERY = 0x07;
  public static final int RESULT = 0x08;
  public static final int PREPARE = 0x09;
  public static final int EXECUTE = 0x0A;
  public static final int BATCH = 0x0D;
  public static final int AUTH_RESPONSE = 0x0F;
  public static final int AUTH_SUCCESS = 0x10;

  public static final int PROTOCOL_ERROR = 0x000A;
  public static final int BAD_CREDENTIALS = 0x0100;
  public static final int OVERLOADED = 0x1001;
  public static final int SYNTAX_ERROR = 0x2000;
  public static final int UNAUTHORIZED = 0x2100;
  public static final int INVALID = 0x2200;
  public static final int UNPREPARED = 0x2500;

  private static final int QUORUM = 4;
  private static final int VALUES = 1;

  private final Socket socket;

  /** A response. */
  @SuppressWarnings("ArrayRecordComponent") // answers are never compared
  public record Answer(int version, int flags, int stream, int opcode, byte[] body) {
    public int errorCode() {
      return opcode == ERROR ? int32(body, 0) : -1;
    }

    public String errorMessage() {
      int length = (body[4] & 0xFF) << 8 | (body[5] & 0xFF);
      return new String(body, 6, length, StandardCharsets.UTF_8);
    }

    private static int int32(byte[] bytes, int at) {
      return (bytes[at] & 0xFF) << 24
          | (bytes[at + 1] & 0xFF) << 16
          | (bytes[at + 2] & 0xFF) << 8
          | (bytes[at + 3] & 0xFF);
    }
  }

  /** Writes the body of a request. */
  public interface Body {
    void write(DataOutputStream out) throws IOException;
  }

  public RawClient(String host, int port) throws IOException {
    this(SocketFactory.getDefault(), host, port);
  }

  public RawClient(SocketFactory sockets, String host, int port) throws IOException {
    socket = sockets.createSocket();
    socket.connect(new InetSocketAddress(host, port), TestTimeout.MILLIS);
    socket.setSoTimeout(TestTimeout.MILLIS);
    socket.setTcpNoDelay(true);
  }

  public static byte[] bytes(Body body) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    body.write(new DataOutputStream(bytes));
    return bytes.toByteArray();
  }

  public static byte[] frame(int version, int stream, int opcode, byte[] body) throws IOException {
    return header(version, stream, opcode, body.length, body);
  }

  /** Returns a frame whose header has the given length, regardless of its body. */
  public static byte[] header(int version, int stream, int opcode, int length, byte[] body)
      throws IOException {
    return bytes(out -> {
      out.writeByte(version);
      out.writeByte(0);
      out.writeShort(stream);
      out.writeByte(opcode);
      out.writeInt(length);
      out.write(body);
    });
  }

  /**
   * @param options names of further options
   */
  public static byte[] startupBody(String... options) throws IOException {
    return bytes(out -> {
      out.writeShort(1 + options.length);
      string(out, "CQL_VERSION");
      string(out, "3.0.0");
      for (String option : options) {
        string(out, option);
        string(out, "");
      }
    });
  }

  public static byte[] queryBody(byte[] cql, byte[]... values) throws IOException {
    return bytes(out -> {
      longString(out, cql);
      parameters(out, values);
    });
  }

  /** A query for one page of ten rows. */
  public static byte[] pageBody(String cql, byte[] pagingState) throws IOException {
    return bytes(out -> {
      longString(out, cql.getBytes(StandardCharsets.UTF_8));
      out.writeShort(1);
      out.writeByte(0x04 | 0x08);
      out.writeInt(10);
      out.writeInt(pagingState.length);
      out.write(pagingState);
    });
  }

  public static byte[] executeBody(byte[] id, byte[]... values) throws IOException {
    return bytes(out -> {
      out.writeShort(id.length);
      out.write(id);
      parameters(out, values);
    });
  }

  public static byte[] prepareBody(String cql) throws IOException {
    return bytes(out -> longString(out, cql.getBytes(StandardCharsets.UTF_8)));
  }

  private static void string(DataOutputStream out, String text) throws IOException {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    out.writeShort(utf8.length);
    out.write(utf8);
  }

  private static void longString(DataOutputStream out, byte[] utf8) throws IOException {
    out.writeInt(utf8.length);
    out.write(utf8);
  }

  private static void parameters(DataOutputStream out, byte[]... values) throws IOException {
    out.writeShort(QUORUM);
    out.writeByte(values.length == 0 ? 0 : VALUES);
    if (values.length > 0) {
      out.writeShort(values.length);
      for (byte[] value : values) {
        longString(out, value);
      }
    }
  }

  public RawClient startUp() throws IOException {
    Answer answer = ask(STARTUP, startupBody());
    if (answer.opcode() != READY) {
      throw new IOException("not READY but " + answer);
    }
    return this;
  }

  /** Sends STARTUP and the password. Returns the answer to the password. */
  public Answer logIn(String role, String password) throws IOException {
    Answer answer = ask(STARTUP, startupBody());
    if (answer.opcode() != AUTHENTICATE) {
      throw new IOException("not AUTHENTICATE but " + answer);
    }
    return ask(AUTH_RESPONSE, passwordBody(role, password));
  }

  public static byte[] passwordBody(String role, String password) throws IOException {
    byte[] token = ("\0" + role + "\0" + password).getBytes(StandardCharsets.UTF_8);
    return bytes(out -> longString(out, token));
  }

  /** Sends a request, and decodes the answer. */
  public Response ask(Request request) {
    return ask(request, warning -> {});
  }

  public Response ask(Request request, Consumer<String> warnings) {
    ByteSink body = new ByteSink();
    RequestCodec.encode(request, ProtocolVersion.V4, body);
    try {
      Answer answer = ask(request.opcode().code(), body.toByteArray());
      Opcode opcode = answer.opcode() == ERROR ? Opcode.ERROR : Opcode.RESULT;
      Envelope envelope =
          new Envelope(ProtocolVersion.V4, answer.flags(), answer.stream(), opcode, answer.body());
      ResponseCodec.warnings(envelope).forEach(warnings);
      return ResponseCodec.decode(envelope, null);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Answer ask(int opcode, byte[] body) throws IOException {
    send(frame(4, 1, opcode, body));
    return read();
  }

  public Answer query(String cql, byte[]... values) throws IOException {
    return ask(QUERY, queryBody(cql.getBytes(StandardCharsets.UTF_8), values));
  }

  /** Prepares a statement and returns its id. */
  public byte[] prepare(String cql) throws IOException {
    Answer answer = ask(PREPARE, prepareBody(cql));
    if (answer.opcode() != RESULT) {
      throw new IOException(cql + ": " + answer.errorMessage());
    }
    byte[] id = new byte[16];
    System.arraycopy(answer.body(), 6, id, 0, id.length);
    return id;
  }

  public void send(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
    socket.getOutputStream().flush();
  }

  public Answer read() throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    int version = in.readUnsignedByte();
    int flags = in.readUnsignedByte();
    int stream = in.readShort();
    int opcode = in.readUnsignedByte();
    byte[] body = new byte[in.readInt()];
    in.readFully(body);
    return new Answer(version, flags, stream, opcode, body);
  }

  /** Closes the output side of the connection. */
  public RawClient endOfInput() throws IOException {
    socket.shutdownOutput();
    return this;
  }

  /** Returns all bytes until the server closes or resets the connection. */
  public byte[] readToEnd() throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    byte[] chunk = new byte[4096];
    try {
      for (int n; (n = socket.getInputStream().read(chunk)) >= 0; ) {
        all.write(chunk, 0, n);
      }
    } catch (SocketTimeoutException e) {
      throw new IOException("the server did not close", e);
    } catch (IOException reset) {
      return all.toByteArray();
    }
    return all.toByteArray();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
