package io.quorate.sstable.row;

import io.quorate.sstable.row.FragmentReader.Entry;
import java.util.ArrayList;
import java.util.List;

/** Divides a mutation that is too large for the commit log. Used once. */
final class MutationSplit {
  /** At least the bytes of a cell or a range without its keys and its value. */
  private static final int OVERHEAD_BYTES = 64;

  private final Mutation whole;
  private final int maxBytes;
  private final FragmentReader entry = new FragmentReader();
  private final FragmentWriter out = new FragmentWriter();
  private final List<Mutation> parts = new ArrayList<>();

  MutationSplit(Mutation whole, int maxBytes) {
    this.whole = whole;
    this.maxBytes = maxBytes;
  }

  List<Mutation> parts() {
    entry.reset(whole.bytes(), whole.fragmentOffset(), whole.fragmentLength());
    begin();
    out.partitionDeletion(entry.partitionDeletion());
    for (Entry kind = entry.next(); kind != Entry.END; kind = entry.next()) {
      if (!out.isEmpty() && !fits(entry.keyLength() + entry.bodyLength())) {
        endPart();
      }
      if (kind == Entry.ROW) {
        addRow(entry.row(new RowReader()));
      } else {
        out.rangeTombstone(entry.rangeTombstone());
      }
    }
    endPart();
    return parts;
  }

  private void addRow(RowReader row) {
    out.beginRow(entry.rowKey()).copyHead(row);
    for (boolean isFirst = true; row.nextCell(); isFirst = false) {
      if (!isFirst && !fits(row.pathLength() + row.valueLength())) {
        out.endRow();
        endPart();
        out.beginRow(entry.rowKey());
      }
      out.copyCell(row);
    }
    out.endRow();
  }

  private boolean fits(int bytes) {
    return (long) out.sizeBytes() + bytes + OVERHEAD_BYTES <= maxBytes;
  }

  private void begin() {
    out.begin(whole.tableId(), whole.token(), whole.key());
  }

  private void endPart() {
    parts.add(Mutation.of(out.finish()));
    begin();
  }
}
