package io.quorate.kafka;

import io.quorate.client.Change;
import io.quorate.client.PrimaryKey;
import io.quorate.client.Row;
import io.quorate.protocol.ColumnSpec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change of the feed, or one that the {@link ExpiryQueue} has found.
 *
 * @param end the position after the rows that the change concerns
 * @param values one for each column, encoded
 * @param bounds as in {@link Change}
 */
record TopicChange(
    Change.Kind kind,
    Key key,
    ByteBuffer end,
    List<ColumnSpec> columns,
    List<byte @Nullable []> values,
    @Nullable Row bounds) {

  /** The parts of a {@link PrimaryKey}. */
  record Key(ByteBuffer partition, ByteBuffer row, List<byte[]> values) {}

  /** Returns the first position after a row key. */
  static ByteBuffer successor(ByteBuffer row) {
    return ByteBuffer.allocate(row.remaining() + 1).put(row.duplicate()).clear();
  }

  static TopicChange of(Change change) {
    PrimaryKey key = change.key();
    Row row = change.row();
    List<byte @Nullable []> values = new ArrayList<>();
    for (int i = 0; i < row.columns().size(); i++) {
      values.add(row.bytes(i));
    }
    return new TopicChange(
        change.kind(),
        new Key(key.partitionBytes(), key.rowBytes(), key.values()),
        change.end().rowBytes(),
        row.columns(),
        values,
        change.bounds());
  }

  boolean isDeletion() {
    return kind == Change.Kind.CLEAR || kind == Change.Kind.DELETE;
  }
}
