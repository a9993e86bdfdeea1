package io.quorate.metadata.schema;

import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.FragmentReader.Entry;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RowReader;

/**
 * Estimates the memory that a mutation takes in a memtable beyond its own size.
 *
 * <p>A mutation has its partition key once, but a memtable repeats it for each row. Each view and
 * each vector index repeats the keys again. So 65,535 small rows under a key of 60 kB are a request
 * of 0.6 MB, and would take 4 GB. Other indexes limit their postings themselves.
 */
public final class RowCopies {
  /** The limit for the copies of one mutation. */
  public static final long MAX_BYTES = 64 << 20;

  /** A batch of mutations that become one takes no further one once it has this many copies. */
  public static final long FULL_BATCH_BYTES = MAX_BYTES / 4;

  /** Copies of a key up to this length are at most a few times as large as the smallest rows. */
  private static final int SHORT_KEY_BYTES = 64;

  /** The memory of an entry of an index without its keys. */
  private static final long ENTRY_BYTES = 48;

  private RowCopies() {}

  /** Returns the size of the copies, in bytes; 0 if they do not matter. */
  public static long bytes(TableMetadata table, Mutation mutation) {
    return bytes(
        table,
        mutation.keyLength(),
        mutation.bytes(),
        mutation.fragmentOffset(),
        mutation.fragmentLength());
  }

  /** Like the method above, for the mutation that would write the rows of a partition. */
  public static long bytes(TableMetadata table, PartitionRows rows) {
    return bytes(table, rows.key().length, rows.fragment(), 0, rows.fragment().length);
  }

  private static long bytes(
      TableMetadata table, int keyBytes, byte[] fragment, int offset, int length) {
    int views = table.views().size();
    int vectors = 0;
    for (int i = 0; i < table.indexes().size(); i++) {
      vectors += table.indexes().get(i).isOfVectors(table) ? 1 : 0;
    }
    if (views == 0 && vectors == 0 && keyBytes <= SHORT_KEY_BYTES) {
      return 0;
    }
    FragmentReader rows = new FragmentReader().reset(fragment, offset, length);
    long bytes = 0;
    for (Entry entry = rows.next(); entry != Entry.END; entry = rows.next()) {
      if (entry == Entry.ROW) {
        long bothKeys = (long) keyBytes + rows.keyLength();
        // A posting of a view has the keys of the row in the view and in the table.
        bytes += keyBytes + (2 * views + vectors) * bothKeys + (views + vectors) * ENTRY_BYTES;
        bytes += views == 0 ? 0 : valuesInKeys(table, rows.row(new RowReader()));
      }
    }
    return bytes;
  }

  /**
   * Returns the size of the parts into which a mutation is split, so that the copies of an average
   * part are within the limit.
   *
   * @param maxBytes the largest size of any mutation
   */
  public static int partBytes(TableMetadata table, Mutation mutation, int maxBytes) {
    long copies = bytes(table, mutation);
    return copies <= MAX_BYTES
        ? maxBytes
        : (int)
            Math.min(
                maxBytes, mutation.keyLength() + mutation.fragmentLength() * MAX_BYTES / copies);
  }

  private static long valuesInKeys(TableMetadata table, RowReader row) {
    long bytes = 0;
    while (row.nextCell()) {
      if (row.pathLength() > 0) {
        continue; // an element of a collection, which cannot be in a key
      }
      for (TableMetadata view : table.views()) {
        if (view.keys().regularColumn().orElse(-1) == row.columnId()) {
          bytes += Math.min(row.valueLength(), ViewKeys.MAX_KEY_BYTES);
        }
      }
    }
    return bytes;
  }
}
