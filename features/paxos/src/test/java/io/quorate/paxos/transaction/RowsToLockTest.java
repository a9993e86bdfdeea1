package io.quorate.paxos.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.coordinator.replica.Reconciliation;
import io.quorate.coordinator.request.Transaction.Part;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.ColumnMetadata.Kind;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.sstable.row.FragmentWriter;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a transaction with a LIMIT finds no row after a column was dropped. */
class RowsToLockTest {
  private static final ColumnMetadata DROPPED =
      new ColumnMetadata("old", Scalar.INT, Kind.REGULAR, -1, false, 2);

  private static final TableMetadata TABLE =
      new TableMetadata(
              new UUID(1, 1),
              "ks",
              "t",
              List.of(
                  new ColumnMetadata("k", Scalar.INT, Kind.PARTITION_KEY, 0, false, 0),
                  new ColumnMetadata("c", Scalar.INT, Kind.CLUSTERING, 0, false, 1),
                  DROPPED),
              List.of(),
              3,
              TableOptions.DEFAULT)
          .withoutColumn(DROPPED, 20);

  /** The first rows have only a cell of the dropped column, as after an UPDATE. */
  @ParameterizedTest
  @CsvSource({"0, 1", "1, 2", "20, 32", "1500, 2048"})
  void theLockReachesBeyondRowsThatHaveOnlyDroppedColumns(int hiddenRows, int lockedRows) {
    FragmentWriter rows = new FragmentWriter().begin();
    for (int i = 0; i < 5_000; i++) {
      rows.beginRow(ByteBuffer.allocate(5).put((byte) 0x40).putInt(i).array());
      if (i >= hiddenRows) {
        rows.rowLiveness(10);
      }
      rows.cell(DROPPED.id(), null, 10, new byte[4]).endRow();
    }

    assertThat(lockForFirstRow(rows.finish())).isEqualTo(lockedRows);
  }

  /** Returns the number of rows that the successful attempt locks. */
  private static int lockForFirstRow(byte[] stored) {
    ReadLimits none = new ReadLimits(List.of(), false, false, Integer.MAX_VALUE, 0);
    ReadLimits first = new ReadLimits(List.of(Slice.ALL), false, false, 1, 0);
    Part part = new Part(TABLE, new byte[4], none, List.of(first), List.of(), false);
    List<RowsToLock> attempts = new ArrayList<>();
    while (attempts.size() < 10) {
      RowsToLock.find(
          part,
          attempts.size(),
          (limits, then) -> then.accept(Reconciliation.limited(stored, limits)),
          attempts::add);
      var locked = Reconciliation.limited(stored, attempts.getLast().rows());
      if (attempts.getLast().suffice(locked.fragment(), 0)) {
        return locked.liveRows();
      }
    }
    throw new AssertionError("no attempt locks enough rows");
  }
}
