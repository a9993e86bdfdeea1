package io.quorate.paxos;

import io.quorate.coordinator.request.PartitionRead;
import io.quorate.coordinator.request.SerialStatement;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.sstable.row.ReadLimits;
import java.util.List;

/** A read at SERIAL or LOCAL_SERIAL: a conditional update that never changes anything. */
record SerialRead(PartitionRead read) implements SerialStatement {
  /** A read without rows. Its answer still needs all earlier updates. */
  static final ReadLimits NOTHING = new ReadLimits(List.of(), false, false, 1, 0);

  @Override
  public TableMetadata table() {
    return read.table();
  }

  @Override
  public byte[] key() {
    return read.key();
  }

  /** A read has an encoding of its own, {@link SerialCodec}. */
  @Override
  public byte[] encoded() {
    return new byte[0];
  }

  /**
   * Returns the rows as of the proposer's clock. With the clocks of the coordinators, an expired
   * value could come back in a later read by way of another node.
   */
  @Override
  public ReadLimits rows(long nowSeconds) {
    return read.limits().at(nowSeconds);
  }

  @Override
  public Evaluation evaluate(byte[] fragment, long timestampMicros, long nowSeconds) {
    return new NotApplied();
  }
}
