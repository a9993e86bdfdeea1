package io.quorate.cql.write;

import io.quorate.cql.expression.RowSource;
import io.quorate.cql.request.ChangeSize;
import io.quorate.cql.request.RequestException;
import io.quorate.metadata.TableMetadata;
import io.quorate.sstable.row.FragmentReader;
import io.quorate.sstable.row.RowReader;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The stored rows of one partition, for changes of lists by index or by value. Such a change needs
 * the paths of the stored elements. Owned by its execution.
 */
public final class StoredLists {
  private final TableMetadata table;
  private final long nowSeconds;
  private final Map<byte[], Body> rows = new TreeMap<>(Arrays::compareUnsigned);
  private long bytes;

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Body(byte[] fragment, int offset, int length) {}

  public StoredLists(TableMetadata table, long nowSeconds) {
    this.table = table;
    this.nowSeconds = nowSeconds;
  }

  /** Adds the rows of a fragment that was read. */
  public void add(byte[] partitionKey, byte[] fragment) {
    bytes += fragment.length;
    if (bytes > ChangeSize.MAX_BYTES) {
      throw RequestException.invalid(
          "The rows whose lists are changed have more than " + ChangeSize.MAX_BYTES + " bytes");
    }
    FragmentReader reader = new FragmentReader();
    reader.reset(fragment);
    for (var entry = reader.next(); entry != FragmentReader.Entry.END; entry = reader.next()) {
      if (reader.isTooLarge()) {
        throw RowSource.tooLarge(table, partitionKey, reader.rowKey());
      }
      if (entry == FragmentReader.Entry.ROW) {
        rows.put(reader.rowKey(), new Body(fragment, reader.bodyOffset(), reader.bodyLength()));
      }
    }
  }

  /** Returns the elements of a list by their paths, in their order. */
  NavigableMap<byte[], byte[]> elements(byte[] rowKey, int columnId) {
    NavigableMap<byte[], byte[]> elements = new TreeMap<>(Arrays::compareUnsigned);
    Body body = rows.get(rowKey);
    if (body == null) {
      return elements;
    }
    long hiddenUpToMicros = table.hiddenUpToMicros(columnId);
    RowReader row = new RowReader();
    row.reset(body.fragment, body.offset, body.length);
    while (row.nextCell()) {
      if (row.columnId() == columnId
          && !row.isComplexDeletion()
          && row.hasPath()
          && row.isLiveCell(nowSeconds)
          && row.timestampMicros() > hiddenUpToMicros) {
        elements.put(
            copy(row.bytes(), row.pathOffset(), row.pathLength()),
            copy(row.bytes(), row.valueOffset(), row.valueLength()));
      }
    }
    return elements;
  }

  private static byte[] copy(byte[] bytes, int offset, int length) {
    return Arrays.copyOfRange(bytes, offset, offset + length);
  }
}
