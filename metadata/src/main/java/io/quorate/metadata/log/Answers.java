package io.quorate.metadata.log;

import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The outcome of a change, as the ring returns it to the proposer and remembers it for retries.
 *
 * <pre>
 *   answer := 1 (applied) epoch i64 | 2 (unchanged) | 3 (already exists) text text text
 *           | 4 (invalid) text | 5 (conflict);   text := length u16 | UTF-8
 * </pre>
 */
public final class Answers {
  private Answers() {}

  /** Returns the epoch of a change that was applied. */
  public static OptionalLong epoch(byte[] answer) {
    return answer[0] == 1
        ? OptionalLong.of(ByteBuffer.wrap(answer, 1, Long.BYTES).getLong())
        : OptionalLong.empty();
  }

  static byte[] encode(ChangeOutcome outcome) {
    return switch (outcome) {
      case ChangeOutcome.Applied applied ->
          ByteBuffer.allocate(9).put((byte) 1).putLong(applied.metadata().epoch()).array();
      case ChangeOutcome.Unchanged unchanged -> new byte[] {2};
      case ChangeOutcome.AlreadyExists exists ->
          texts(3, exists.keyspace(), exists.table(), exists.message());
      case ChangeOutcome.Invalid invalid -> texts(4, invalid.message());
      case ChangeOutcome.Conflict conflict -> new byte[] {5};
    };
  }

  private static byte[] texts(int kind, String... texts) {
    List<byte[]> encoded = new ArrayList<>();
    int size = 1;
    for (String text : texts) {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      encoded.add(bytes);
      size += 2 + bytes.length;
    }
    ByteBuffer out = ByteBuffer.allocate(size).put((byte) kind);
    encoded.forEach(bytes -> out.putShort((short) bytes.length).put(bytes));
    return out.array();
  }

  /**
   * @param now the metadata of the proposer, which include the change
   */
  public static ChangeOutcome decode(byte[] answer, ClusterMetadata now) {
    ByteBuffer in = ByteBuffer.wrap(answer);
    int kind = in.get();
    return switch (kind) {
      case 1 -> new ChangeOutcome.Applied(now);
      case 2 -> new ChangeOutcome.Unchanged();
      case 3 -> new ChangeOutcome.AlreadyExists(text(in), text(in), text(in));
      case 4 -> new ChangeOutcome.Invalid(text(in));
      case 5 -> new ChangeOutcome.Conflict();
      default -> throw new IllegalStateException("answer of unknown kind " + kind);
    };
  }

  private static String text(ByteBuffer in) {
    byte[] bytes = new byte[in.getShort() & 0xFFFF];
    in.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
