package io.quorate.sstable.snapshot;

import io.quorate.sstable.row.ColumnMapping;
import io.quorate.sstable.row.TokenRange;
import io.quorate.sstable.snapshot.SnapshotManifest.DataFile;
import io.quorate.sstable.table.Table;
import java.util.List;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An exported SSTable from which a table of this node gets rows.
 *
 * @param host the node that has exported it
 * @param columns null if the rows need no conversion
 * @param owned the tokens that the exporting node owned, and that this node owns
 * @param purgedMicros gives the result of {@link SnapshotImport.PurgedTombstones} for the file
 */
record ImportedFile(
    UUID host,
    String key,
    DataFile file,
    Table table,
    @Nullable ColumnMapping columns,
    List<TokenRange> owned,
    LongSupplier purgedMicros) {

  boolean isWhole() {
    return columns == null && TokenRange.allContain(owned, file.minToken(), file.maxToken());
  }

  /** Returns the tokens for which the file may have wanted rows. */
  List<TokenRange> wanted() {
    return TokenRange.intersection(
        owned, List.of(new TokenRange(file.minToken(), file.maxToken())));
  }
}
