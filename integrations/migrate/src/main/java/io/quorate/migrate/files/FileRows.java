package io.quorate.migrate.files;

import io.quorate.migrate.rows.MovedCell;
import io.quorate.migrate.rows.MovedRow;
import io.quorate.migrate.rows.ReadRate;
import io.quorate.migrate.rows.RowAddress;
import io.quorate.migrate.rows.StoredItem;
import io.quorate.migrate.rows.StoredItem.Bound;
import io.quorate.migrate.rows.StoredItem.StoredRow;
import io.quorate.migrate.rows.StoredRows;
import io.quorate.migrate.rows.TableLayout;
import io.quorate.migrate.rows.TableLayout.Column;
import io.quorate.migrate.schema.CqlWords;
import io.quorate.protocol.types.CqlType;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The rows in the files of one table, as the reader merges them. {@code ReaderMain} and {@code
 * RowEncoder} in the module {@code cassandra-reader} draw the formats. Safe for concurrent use.
 */
public final class FileRows implements StoredRows {
  private static final int PARTITION = 3;
  private static final int STATIC = 4;
  private static final int ROW = 5;
  private static final int RANGE = 6;

  /** The rate is not checked for each row. */
  private static final int RATE_STEP_BYTES = 64 << 10;

  private final ReaderProcess reader;
  private final TableLayout table;
  private final ReadRate rate;
  private final int number;
  private final List<String> skippedColumns;

  /**
   * Lets the reader match the files with the target's table.
   *
   * @param isNew says which files no earlier run has copied
   * @param dropMicros the time at which each dropped column was dropped in the source
   */
  public FileRows(
      ReaderProcess reader,
      TableLayout table,
      List<CassandraFile> files,
      Predicate<CassandraFile> isNew,
      Map<String, Long> dropMicros,
      ReadRate rate) {
    this.reader = reader;
    this.table = table;
    this.rate = rate;
    this.number = reader.nextTableNumber();
    try (ReaderRequest request = reader.request(ReaderRequest.OPEN, number)) {
      DataOutputStream out = request.out();
      describe(table, dropMicros, out);
      out.writeInt(files.size());
      for (CassandraFile file : files) {
        out.writeUTF(file.data().toString());
        out.writeBoolean(isNew.test(file));
      }
      skippedColumns = request.texts();
    } catch (IOException e) {
      throw reader.lost(e);
    }
  }

  private static void describe(
      TableLayout table, Map<String, Long> dropMicros, DataOutputStream out) throws IOException {
    out.writeUTF(table.name());
    for (List<Column> columns :
        List.of(table.partitionKey(), table.clustering(), table.statics(), table.regular())) {
      out.writeInt(columns.size());
      for (Column column : columns) {
        out.writeUTF(CqlWords.unquoted(column.name()));
        out.writeUTF(shape(column.type()));
        out.writeBoolean(column.type().isMultiCell());
        out.writeBoolean(column.isDescending());
      }
    }
    out.writeInt(dropMicros.size());
    for (Map.Entry<String, Long> drop : dropMicros.entrySet()) {
      out.writeUTF(drop.getKey());
      out.writeLong(drop.getValue());
    }
  }

  private static String shape(CqlType type) {
    if (type instanceof CqlType.Scalar scalar) {
      return scalar.name().toLowerCase(Locale.ROOT);
    }
    String kind =
        switch (type) {
          case CqlType.VectorType vector -> "vector" + vector.dimension();
          case CqlType.UserType _ -> "tuple";
          default -> type.kind().name().toLowerCase(Locale.ROOT);
        };
    return type.parts().stream()
        .map(FileRows::shape)
        .collect(Collectors.joining(",", kind + "<", ">"));
  }

  /** Returns the columns that the target lacks, although they are not known to be dropped. */
  public List<String> skippedColumns() {
    return skippedColumns;
  }

  @Override
  public Items items(long after, long last, boolean onlyNew) {
    try {
      ReaderRequest request = reader.request(ReaderRequest.SCAN, number);
      request.out().writeLong(after);
      request.out().writeLong(last);
      request.out().writeBoolean(onlyNew);
      return new Answer(request);
    } catch (IOException e) {
      throw reader.lost(e);
    }
  }

  /** The answer to a scan. Used by one thread. */
  private final class Answer implements Items {
    private final ReaderRequest request;
    private final DataInputStream in;
    private List<byte[]> partitionKey = List.of();
    private long unpaidBytes;

    Answer(ReaderRequest request) throws IOException {
      this.request = request;
      this.in = request.send();
    }

    @Override
    public @Nullable StoredItem next() {
      if (unpaidBytes > RATE_STEP_BYTES) {
        rate.pay(unpaidBytes);
        unpaidBytes = 0;
      }
      try {
        int tag = request.nextTag();
        for (; tag == PARTITION; tag = request.nextTag()) {
          partitionKey =
              values(table.partitionKey().size()).stream().map(Objects::requireNonNull).toList();
          long deletedMicros = in.readLong();
          if (deletedMicros != StoredItem.NOT_DELETED) {
            return new StoredItem.PartitionDeletion(address(null), deletedMicros);
          }
        }
        return switch (tag) {
          case ReaderRequest.END -> null;
          case STATIC -> row(address(null), table.statics().size());
          case ROW -> row(address(values(table.clustering().size())), table.regular().size());
          case RANGE ->
              new StoredItem.RangeDeletion(address(null), bound(), bound(), in.readLong());
          default -> throw new IOException("unknown tag " + tag);
        };
      } catch (IOException e) {
        throw reader.lost(e);
      }
    }

    private RowAddress address(@Nullable List<byte @Nullable []> clustering) {
      return new RowAddress(table, partitionKey, clustering);
    }

    private Bound bound() throws IOException {
      boolean isInclusive = in.readBoolean();
      return new Bound(values(in.readShort()), isInclusive);
    }

    private StoredRow row(RowAddress address, int columnCount) throws IOException {
      MovedCell marker =
          new MovedCell(MovedCell.NO_BYTES, MovedCell.NO_BYTES, in.readLong(), in.readLong());
      long deletedMicros = in.readLong();
      List<List<MovedCell>> columns = new ArrayList<>(Collections.nCopies(columnCount, List.of()));
      long[] clearedMicros = new long[columnCount];
      Arrays.fill(clearedMicros, StoredItem.NOT_DELETED);
      for (int column = in.readShort(); column >= 0; column = in.readShort()) {
        clearedMicros[column] = in.readLong();
        MovedCell[] cells = new MovedCell[in.readInt()];
        for (int i = 0; i < cells.length; i++) {
          cells[i] =
              new MovedCell(bytes(in.readInt()), bytes(in.readInt()), in.readLong(), in.readLong());
        }
        columns.set(column, Arrays.asList(cells));
      }
      return new StoredRow(
          new MovedRow(address, columns),
          marker.writeMicros() == MovedCell.UNKNOWN ? null : marker,
          deletedMicros,
          clearedMicros);
    }

    private List<byte @Nullable []> values(int count) throws IOException {
      List<byte @Nullable []> values = new ArrayList<>(count);
      while (values.size() < count) {
        int length = in.readInt();
        values.add(length < 0 ? null : bytes(length));
      }
      return values;
    }

    private byte[] bytes(int length) throws IOException {
      byte[] bytes = length == 0 ? MovedCell.NO_BYTES : new byte[length];
      in.readFully(bytes);
      unpaidBytes += length;
      return bytes;
    }

    @Override
    public void close() {
      try {
        request.close();
      } catch (IOException e) {
        throw reader.lost(e);
      }
    }
  }
}
