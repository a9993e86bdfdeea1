package io.quorate.coordinator.replica;

import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.ReadLimits;
import io.quorate.sstable.row.RowReader;
import java.util.Arrays;
import java.util.function.Predicate;

/**
 * Decides which pending changes a read has to wait for ({@link AwaitedRange}).
 *
 * <p>Example: a blocked transaction changes row 1 from red to blue. A search for blue rows waits
 * for it, because the index does not name row 1 yet. A search for red rows finds row 1, and waits
 * when it reads that row. A search for green rows does not wait.
 */
final class ChangeFilters {
  private ChangeFilters() {}

  /** Accepts the changes that may touch the wanted rows of a partition. */
  static Predicate<Mutation> ofRows(ReadLimits wanted) {
    return change -> {
      FragmentReader entry = reader(change);
      for (var kind = entry.next(); kind != FragmentReader.Entry.END; kind = entry.next()) {
        if (kind != FragmentReader.Entry.ROW
            || entry.isStaticRow()
            || wanted.slices().stream()
                .anyMatch(
                    its -> its.contains(change.bytes(), entry.keyOffset(), entry.keyLength()))) {
          return true;
        }
      }
      return !entry.partitionDeletion().isNone();
    };
  }

  /** Accepts the changes that may give a row a wanted term in an index or a view. */
  static Predicate<Mutation> ofTerms(SecondaryIndex index, Predicate<byte[]> isWanted) {
    return change -> {
      Matches terms = new Matches(isWanted);
      FragmentReader entry = reader(change);
      while (!terms.hasMatch && entry.nextRow()) {
        byte[] key = ViewRow.candidate(change.token(), change.key(), entry);
        index.terms(key, 0, key.length, entry.row(new RowReader()), terms);
      }
      return terms.hasMatch;
    };
  }

  /** Accepts the changes that write a value of a column. */
  static Predicate<Mutation> ofColumn(int columnId) {
    return change -> {
      FragmentReader entry = reader(change);
      RowReader row = new RowReader();
      while (entry.nextRow()) {
        entry.row(row);
        while (row.nextCell()) {
          if (row.columnId() == columnId && !row.isTombstone()) {
            return true;
          }
        }
      }
      return false;
    };
  }

  private static FragmentReader reader(Mutation change) {
    int offset = change.fragmentOffset();
    return new FragmentReader().reset(change.bytes(), offset, change.sizeBytes() - offset);
  }

  private static final class Matches implements SecondaryIndex.Terms {
    private final Predicate<byte[]> isWanted;
    boolean hasMatch;

    Matches(Predicate<byte[]> isWanted) {
      this.isWanted = isWanted;
    }

    @Override
    public void add(byte[] bytes, int offset, int length) {
      hasMatch |= isWanted.test(Arrays.copyOfRange(bytes, offset, offset + length));
    }

    @Override
    public void unknown() {
      hasMatch = true;
    }
  }
}
