package io.quorate.cassandra;

import io.quorate.cassandra.WantedTable.Wanted;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BinaryOperator;
import java.util.stream.IntStream;
import org.apache.cassandra.db.SerializationHeader;
import org.apache.cassandra.db.marshal.AbstractType;
import org.apache.cassandra.db.marshal.CompositeType;
import org.apache.cassandra.db.marshal.EmptyType;
import org.apache.cassandra.db.marshal.UTF8Type;
import org.apache.cassandra.schema.ColumnMetadata;
import org.apache.cassandra.schema.TableId;
import org.apache.cassandra.schema.TableMetadata;

/**
 * The files of a table, and the schema with which each is read. The header of a file has the types
 * of its keys, and the names and types of its other columns. Immutable after it is read.
 */
final class MatchedFiles {
  private final WantedTable wanted;
  private final List<DataFile> files = new ArrayList<>();
  private final Set<String> skipped = new TreeSet<>();

  /** A user type may have gained fields. All files are read with its latest version. */
  private final Map<String, AbstractType<?>> latestTypes = new HashMap<>();

  private final TableId id = TableId.fromUUID(UUID.randomUUID());

  private MatchedFiles(WantedTable wanted) {
    this.wanted = wanted;
  }

  /** Reads a request, and the headers of the files that it names. */
  static MatchedFiles read(DataInput in) throws IOException {
    MatchedFiles table = new MatchedFiles(WantedTable.read(in));
    Map<String, Boolean> paths = new LinkedHashMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      paths.put(in.readUTF(), in.readBoolean());
    }
    List<DataFile.Header> headers = paths.keySet().stream().map(DataFile::readHeader).toList();
    // The first round finds the latest types.
    headers.forEach(table::schema);
    for (DataFile.Header header : headers) {
      boolean isNew = Objects.requireNonNull(paths.get(header.path()));
      table.files.add(new DataFile(header, table.schema(header), isNew));
    }
    return table;
  }

  WantedTable wanted() {
    return wanted;
  }

  List<DataFile> files() {
    return files;
  }

  /** Returns the columns that the target lacks, although they are not known to be dropped. */
  Set<String> skippedColumns() {
    return skipped;
  }

  private TableMetadata.Builder schema(DataFile.Header file) {
    TableMetadata.Builder schema = TableMetadata.builder("source", "source", id);
    SerializationHeader.Component header = file.columns();
    List<AbstractType<?>> key =
        header.getKeyType() instanceof CompositeType parts
            ? parts.types
            : List.of(header.getKeyType());
    List<AbstractType<?>> clustering = header.getClusteringTypes();
    // A compact table without clustering columns has a hidden one. Its other columns are static.
    boolean isStaticCompact =
        wanted.clustering().isEmpty() && clustering.equals(List.of(UTF8Type.instance));
    if (!fit(wanted.partitionKey(), key)
        || !(isStaticCompact || fit(wanted.clustering(), clustering))) {
      throw new Unreadable(
          "%s has another primary key or clustering order than %s in the target"
              .formatted(file.path(), wanted.name()));
    }
    // No other column can have these names.
    for (int i = 0; i < key.size(); i++) {
      schema.addPartitionKeyColumn("\0k" + i, latest("\0k" + i, key.get(i)));
    }
    for (int i = 0; i < clustering.size(); i++) {
      schema.addClusteringColumn("\0c" + i, latest("\0c" + i, clustering.get(i)));
    }
    List<Wanted> statics = isStaticCompact ? wanted.regular() : wanted.statics();
    header.getStaticColumns().forEach((name, type) -> add(schema, file, name, type, statics, true));
    header
        .getRegularColumns()
        .forEach((name, type) -> add(schema, file, name, type, wanted.regular(), false));
    return schema;
  }

  private static boolean fit(List<Wanted> columns, List<AbstractType<?>> types) {
    return columns.size() == types.size()
        && IntStream.range(0, types.size()).allMatch(i -> columns.get(i).fits(types.get(i)));
  }

  private AbstractType<?> latest(String column, AbstractType<?> type) {
    return latestTypes.merge(
        column,
        type,
        BinaryOperator.maxBy(Comparator.comparingInt(each -> WantedTable.shapeOf(each).length())));
  }

  private void add(
      TableMetadata.Builder schema,
      DataFile.Header file,
      ByteBuffer nameBytes,
      AbstractType<?> stored,
      List<Wanted> candidates,
      boolean isStatic) {
    String name = UTF8Type.instance.compose(nameBytes);
    Wanted column =
        candidates.stream().filter(each -> each.name().equals(name)).findAny().orElse(null);
    // The headers of Cassandra 3.0 do not say that a user type is frozen.
    AbstractType<?> type =
        column != null && !column.isMultiCell() && stored.isUDT() && file.isBefore4()
            ? stored.freeze()
            : stored;
    Long dropMicros = wanted.dropMicros().get(name);
    if (type instanceof EmptyType
        || (column != null && column.fits(type) && column.isMultiCell() == type.isMultiCell())) {
      ColumnMetadata read = column(name, latest(name, type), isStatic);
      schema.addColumn(read);
      if (dropMicros != null) {
        schema.recordColumnDrop(read, dropMicros);
      }
    } else if (column == null || (dropMicros != null && file.oldestMicros() <= dropMicros)) {
      schema.recordColumnDrop(column(name, type, isStatic), Long.MAX_VALUE);
      if (dropMicros == null) {
        skipped.add(name);
      }
    } else {
      throw new Unreadable(
          "%s has the column %s with the type %s, which is not its type in %s in the target"
              .formatted(file.path(), name, type.asCQL3Type(), wanted.name()));
    }
  }

  private static ColumnMetadata column(String name, AbstractType<?> type, boolean isStatic) {
    return isStatic
        ? ColumnMetadata.staticColumn("source", "source", name, type)
        : ColumnMetadata.regularColumn("source", "source", name, type);
  }
}
