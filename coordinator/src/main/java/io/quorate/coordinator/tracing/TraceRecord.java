package io.quorate.coordinator.tracing;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The content of a trace. Immutable.
 *
 * <pre>
 *   message   := id 16 bytes | started i64 | duration i32 | client | request
 *                | count u16 | (name | value)* | count u16 | event*
 *   event     := elapsed i32 | activity
 *   all texts := length u16 | UTF-8; the client is an address of 0, 4 or 16 bytes
 * </pre>
 *
 * @param client address of the client; empty if unknown
 * @param request kind of the request, in Cassandra's words
 * @param parameters such as the statement and the consistency level
 * @param startedMicros time at which the request was received, since 1970
 * @param durationMicros time until the answer; {@link #RUNNING} before
 * @param events in the order of time
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record TraceRecord(
    UUID id,
    byte[] client,
    String request,
    Map<String, String> parameters,
    long startedMicros,
    int durationMicros,
    List<Event> events) {
  public static final int RUNNING = -1;

  /** The parameter with the name of the client's role. */
  public static final String ROLE = "role";

  /** The parameter that tells the client's role from a later one with the same name. */
  public static final String ROLE_ID = "role_id";

  /** Longer texts are cut, so that each fits into a message and a line. */
  private static final int MAX_TEXT_LENGTH = 4_000;

  /**
   * One step of a request.
   *
   * @param elapsedMicros time since the request was received
   */
  public record Event(int elapsedMicros, String activity) {}

  public TraceRecord {
    if (client.length != 0 && client.length != 4 && client.length != 16) {
      throw new IllegalArgumentException("an address has " + client.length + " bytes");
    }
    parameters = Collections.unmodifiableMap(new LinkedHashMap<>(parameters));
    events = List.copyOf(events);
  }

  static String shortened(String text) {
    return text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH) + "…";
  }

  /** Appends the record to a message. */
  public void write(ByteBuf out) {
    out.writeLong(id.getMostSignificantBits())
        .writeLong(id.getLeastSignificantBits())
        .writeLong(startedMicros)
        .writeInt(durationMicros);
    write(client, out);
    write(request, out);
    out.writeShort(parameters.size());
    parameters.forEach((name, value) -> {
      write(name, out);
      write(value, out);
    });
    out.writeShort(events.size());
    for (Event event : events) {
      out.writeInt(event.elapsedMicros());
      write(event.activity(), out);
    }
  }

  private static void write(String text, ByteBuf out) {
    write(text.getBytes(StandardCharsets.UTF_8), out);
  }

  private static void write(byte[] bytes, ByteBuf out) {
    out.writeShort(bytes.length).writeBytes(bytes);
  }

  /** Decodes the output of {@link #write}. Reads no more than the message has. */
  public static TraceRecord read(ByteBuf in) {
    UUID id = new UUID(in.readLong(), in.readLong());
    long startedMicros = in.readLong();
    int durationMicros = in.readInt();
    byte[] client = bytes(in);
    String request = text(in);
    Map<String, String> parameters = new LinkedHashMap<>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      parameters.put(text(in), text(in));
    }
    List<Event> events = new ArrayList<>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      events.add(new Event(in.readInt(), text(in)));
    }
    return new TraceRecord(id, client, request, parameters, startedMicros, durationMicros, events);
  }

  private static String text(ByteBuf in) {
    return new String(bytes(in), StandardCharsets.UTF_8);
  }

  private static byte[] bytes(ByteBuf in) {
    int length = in.readUnsignedShort();
    if (length > in.readableBytes()) {
      throw new IllegalArgumentException("a text of " + length + " bytes is truncated");
    }
    byte[] bytes = new byte[length];
    in.readBytes(bytes);
    return bytes;
  }

  /** Returns whether the client had a role. */
  public boolean isOf(String name, UUID id) {
    return role().equals(name) && id.toString().equals(parameters.get(ROLE_ID));
  }

  /** Returns the role of the client; empty if the client has not logged in. */
  public String role() {
    return parameters.getOrDefault(ROLE, "");
  }
}
