package io.quorate.coordinator.index;

import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.ViewKeys;
import io.quorate.sstable.index.SecondaryIndex;
import io.quorate.sstable.row.RowReader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The index behind a materialized view. The term of a row is its key in the view.
 *
 * <p>Immutable. Two indexes are equal if their signatures and their types are. So a memtable gets a
 * new index when a user type gets a field.
 */
public record ViewIndex(ViewKeys keys) implements SecondaryIndex {

  /** Returns the indexes for the views of a table. */
  public static List<ViewIndex> of(TableMetadata table) {
    return table.views().stream().map(view -> new ViewIndex(view.keys())).toList();
  }

  @Override
  public String signature() {
    return keys.signature();
  }

  @Override
  public boolean isOfPartitions() {
    return false;
  }

  @Override
  public boolean hasKeysAsTerms() {
    return true;
  }

  @Override
  public void terms(byte[] key, int keyOffset, int keyLength, RowReader row, Terms out) {
    if (keys.regularColumn().isEmpty() && !row.isLive(ViewKeys.ANY_TIME)) {
      return;
    }
    ViewKeys.Key inView = keys.of(key, keyOffset, keyLength, row, ViewKeys.ANY_TIME);
    if (inView != null) {
      out.add(inView.bytes(), 0, inView.bytes().length);
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ViewIndex index
        && signature().equals(index.signature())
        && keys.types().equals(index.keys.types());
  }

  @Override
  public int hashCode() {
    return signature().hashCode();
  }
}
