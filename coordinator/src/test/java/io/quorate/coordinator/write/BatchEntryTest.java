package io.quorate.coordinator.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.coordinator.internode.Internode;
import io.quorate.coordinator.write.BatchEntry.Removal;
import io.quorate.protocol.Murmur3;
import io.quorate.sstable.row.FragmentWriter;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** If this breaks, a damaged message about a logged batch stops the node that gets it. */
class BatchEntryTest {
  private static final UUID ID = new UUID(1, 2);
  private static final int MICROS_OF_COPY = 32;
  private static final int MICROS_OF_REMOVAL = 16;

  private static ByteBuf copy() {
    byte[] key = {1};
    byte[] mutation =
        new FragmentWriter()
            .begin(new UUID(3, 4), Murmur3.token(key), key)
            .partitionDeletion(5, 6)
            .finish();
    BatchEntry entry =
        new BatchEntry(ID, 7, 8, BatchEntry.encode(List.of(mutation)), false, null, 7);
    ByteBuf out = Unpooled.buffer();
    entry.writeCopy(out, new UUID(9, 10));
    return out;
  }

  @Test
  void aCopyIsAsOldAsItsBatch() throws Exception {
    assertThat(Internode.decode(copy(), BatchEntry::readCopy).epoch()).isEqualTo(8);
  }

  @Test
  void aMessageWithoutAValidTimeIsRefused() throws Exception {
    ByteBuf copy = copy();
    ByteBuf removal = Unpooled.wrappedBuffer(new Removal(ID, 7).encode());
    assertThat(Internode.decode(copy.duplicate(), BatchEntry::readCopy).micros()).isEqualTo(7);
    assertThat(Internode.decode(removal.duplicate(), Removal::read).micros()).isEqualTo(7);
    for (long wrong : new long[] {Long.MIN_VALUE, -1}) {
      copy.setLong(MICROS_OF_COPY, wrong);
      removal.setLong(MICROS_OF_REMOVAL, wrong);
      assertThatThrownBy(() -> Internode.decode(copy.duplicate(), BatchEntry::readCopy))
          .isInstanceOf(Internode.MalformedPayload.class)
          .hasMessageContaining("invalid time");
      assertThatThrownBy(() -> Internode.decode(removal.duplicate(), Removal::read))
          .isInstanceOf(Internode.MalformedPayload.class)
          .hasMessageContaining("invalid time");
    }
  }
}
