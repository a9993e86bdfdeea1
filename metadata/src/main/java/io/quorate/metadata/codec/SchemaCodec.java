package io.quorate.metadata.codec;

import io.quorate.metadata.schema.Annotations;
import io.quorate.metadata.schema.ColumnConstraint;
import io.quorate.metadata.schema.ColumnMask;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.IndexMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Regexp;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableMetadata.DroppedColumn;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.metadata.schema.ViewMetadata;
import io.quorate.metadata.schema.ViewRestriction;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.sstable.commitlog.SyncMode;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Encodes keyspaces and their contents for {@link MetadataCodec}. Numbers in brackets are the tags
 * of sections.
 *
 * <pre>
 *   keyspace    := name | replication | durable writes u8 | sync mode
 *                | [1] list of (type | epoch of its creation i64) | [2] list of table
 *                | annotations | 0 u8
 *   annotations := [3] list of (kind | target | object | part | text)
 *   replication := 1 u8 | factor i32,  or 2 u8 | map of data centre to factor i32,  or 3 u8 (local)
 *   table       := id | keyspace | name | list of column | next column id i32 | options
 *                | [1] list of (column | dropped at i64) | [2] list of index
 *                | [3] list of view | 0 u8
 *   column      := name | type | kind | position i32 | descending u8 | id i32
 *                | [1] mask: function | list of (has value u8 | hexadecimal text)
 *                | [2] list of constraint | 0 u8
 *   constraint  := 1 u8 (NOT NULL),  or 2 u8 (JSON),  or 3 u8 | pattern | is wanted u8,
 *                  or 4 u8 | measure | operator | literal | hexadecimal text
 *   options     := the components of {@link TableOptions} in their order | 0 u8
 *   index       := name | column id i32 | target | class name | map of options | 0 u8
 *   view        := id | name | IDs of the partition key, of the clustering columns, of the
 *                  descending ones and of the selected ones | list of restriction | options | 0 u8
 *   restriction := form | IDs | comparison | text | list of (list of hexadecimal text) | 0 u8
 *   IDs         := list of i32
 * </pre>
 */
final class SchemaCodec {
  private static final int TYPES = 1;
  private static final int TABLES = 2;
  private static final int ANNOTATIONS = 3;

  private static final int DROPPED_COLUMNS = 1;
  private static final int INDEXES = 2;
  private static final int VIEWS = 3;

  private static final int MASK = 1;
  private static final int CONSTRAINTS = 2;

  /** A section of the options of a table. It has no content. */
  private static final int NAMES_DEFAULT_GRACE = 1;

  private SchemaCodec() {}

  static void writeKeyspace(MetadataOutput out, KeyspaceMetadata keyspace) throws IOException {
    out.writeUTF(keyspace.name());
    writeReplication(out, keyspace.replication());
    out.writeBoolean(keyspace.durableWrites());
    out.writeEnum(keyspace.commitLogSync());
    out.writeSection(
        TYPES,
        keyspace.types().values(),
        (to, type) -> {
          TypeCodec.write(to, type);
          to.writeLong(keyspace.typeEpochs().getOrDefault(type.name(), 0L));
        });
    out.writeSection(TABLES, keyspace.tables().values(), SchemaCodec::writeTable);
    writeAnnotations(out, keyspace.annotations());
    out.endRecord();
  }

  static KeyspaceMetadata readKeyspace(MetadataInput in) throws IOException {
    String name = in.readText();
    Replication replication = readReplication(in);
    boolean durableWrites = in.readBoolean();
    SyncMode sync = in.readEnum(SyncMode.values());
    SortedMap<String, UserType> types = new TreeMap<>();
    SortedMap<String, Long> typeEpochs = new TreeMap<>();
    for (int left = in.beginSection(TYPES) ? in.readInt() : 0; left > 0; left--) {
      UserType type = TypeCodec.readUserType(in);
      types.put(type.name(), type);
      typeEpochs.put(type.name(), in.readLong());
    }
    SortedMap<String, TableMetadata> tables = new TreeMap<>();
    in.readSection(TABLES, SchemaCodec::readTable)
        .forEach(table -> tables.put(table.name(), table));
    return in.endRecord(
        new KeyspaceMetadata(
            name,
            replication,
            durableWrites,
            sync,
            tables,
            types,
            new TreeMap<>(),
            typeEpochs,
            readAnnotations(in)));
  }

  static void writeAnnotations(MetadataOutput out, Annotations annotations) throws IOException {
    out.writeSection(
        ANNOTATIONS,
        annotations.texts().entrySet(),
        (to, entry) -> {
          to.writeEnum(entry.getKey().kind());
          to.writeEnum(entry.getKey().target());
          to.writeUTF(entry.getKey().object());
          to.writeUTF(entry.getKey().part());
          to.writeUTF(entry.getValue());
        });
  }

  static Annotations readAnnotations(MetadataInput in) throws IOException {
    return in.beginSection(ANNOTATIONS)
        ? new Annotations(in.readMap(SchemaCodec::readAnnotationKey, MetadataInput::readText))
        : Annotations.NONE;
  }

  private static Annotations.Key readAnnotationKey(MetadataInput in) throws IOException {
    return new Annotations.Key(
        in.readEnum(Annotations.Kind.values()),
        in.readEnum(Annotations.Target.values()),
        in.readText(),
        in.readText());
  }

  static void writeReplication(MetadataOutput out, Replication replication) throws IOException {
    switch (replication) {
      case Replication.Simple simple -> {
        out.writeByte(1);
        out.writeInt(simple.factor());
      }
      case Replication.NetworkTopology topology -> {
        out.writeByte(2);
        out.writeMap(topology.factors(), MetadataOutput::writeUTF, MetadataOutput::writeInt);
      }
      case Replication.Local local -> out.writeByte(3);
    }
  }

  static Replication readReplication(MetadataInput in) throws IOException {
    int code = in.readByte();
    return switch (code) {
      case 1 -> new Replication.Simple(in.readInt());
      case 2 ->
          new Replication.NetworkTopology(
              in.readMap(MetadataInput::readText, MetadataInput::readInt));
      case 3 -> new Replication.Local();
      default -> throw MetadataInput.unknown("kind " + code + " of replication");
    };
  }

  static void writeTable(MetadataOutput out, TableMetadata table) throws IOException {
    out.writeUuid(table.id());
    out.writeUTF(table.keyspace());
    out.writeUTF(table.name());
    out.writeList(table.columns(), SchemaCodec::writeColumn);
    out.writeInt(table.nextColumnId());
    writeOptions(out, table.options());
    out.writeSection(
        DROPPED_COLUMNS,
        table.dropped(),
        (to, dropped) -> {
          writeColumn(to, dropped.column());
          to.writeLong(dropped.droppedAtMicros());
        });
    out.writeSection(INDEXES, table.indexes(), SchemaCodec::writeIndex);
    out.writeSection(VIEWS, table.viewDefinitions(), SchemaCodec::writeView);
    out.endRecord();
  }

  static TableMetadata readTable(MetadataInput in) throws IOException {
    UUID id = in.readUuid();
    String keyspace = in.readText();
    String name = in.readText();
    List<ColumnMetadata> columns = in.readList(SchemaCodec::readColumn);
    int nextColumnId = in.readInt();
    TableOptions options = readOptions(in);
    List<DroppedColumn> dropped =
        in.readSection(
            DROPPED_COLUMNS, from -> new DroppedColumn(readColumn(from), from.readLong()));
    List<IndexMetadata> indexes = in.readSection(INDEXES, SchemaCodec::readIndex);
    List<ViewMetadata> views = in.readSection(VIEWS, SchemaCodec::readView);
    TableMetadata table =
        new TableMetadata(id, keyspace, name, columns, dropped, nextColumnId, options, indexes);
    return in.endRecord(views.isEmpty() ? table : table.withViews(views));
  }

  private static void writeColumn(MetadataOutput out, ColumnMetadata column) throws IOException {
    out.writeUTF(column.name());
    TypeCodec.write(out, column.type());
    out.writeEnum(column.kind());
    out.writeInt(column.position());
    out.writeBoolean(column.descending());
    out.writeInt(column.id());
    ColumnMask mask = column.mask();
    if (mask != null) {
      out.beginSection(MASK);
      out.writeUTF(mask.function());
      out.writeList(
          mask.arguments(),
          (to, argument) -> {
            to.writeBoolean(argument.hex() != null);
            to.writeUTF(Objects.requireNonNullElse(argument.hex(), ""));
          });
    }
    out.writeSection(CONSTRAINTS, column.constraints(), SchemaCodec::writeConstraint);
    out.endRecord();
  }

  private static void writeConstraint(MetadataOutput out, ColumnConstraint constraint)
      throws IOException {
    switch (constraint) {
      case ColumnConstraint.NotNull _ -> out.writeByte(1);
      case ColumnConstraint.ValidJson _ -> out.writeByte(2);
      case ColumnConstraint.Matched matched -> {
        out.writeByte(3);
        out.writeUTF(matched.regexp().text());
        out.writeBoolean(matched.isWanted());
      }
      case ColumnConstraint.Compared compared -> {
        out.writeByte(4);
        out.writeEnum(compared.measure());
        out.writeUTF(compared.operator());
        out.writeUTF(compared.literal());
        out.writeUTF(compared.hex());
      }
    }
  }

  private static ColumnConstraint readConstraint(MetadataInput in) throws IOException {
    int code = in.readByte();
    return switch (code) {
      case 1 -> new ColumnConstraint.NotNull();
      case 2 -> new ColumnConstraint.ValidJson();
      case 3 -> new ColumnConstraint.Matched(new Regexp(in.readText()), in.readBoolean());
      case 4 ->
          new ColumnConstraint.Compared(
              in.readEnum(ColumnConstraint.Measure.values()),
              in.readText(),
              in.readText(),
              in.readText());
      default -> throw MetadataInput.unknown("kind " + code + " of constraint");
    };
  }

  private static ColumnMetadata readColumn(MetadataInput in) throws IOException {
    return in.endRecord(
        new ColumnMetadata(
            in.readText(),
            TypeCodec.read(in),
            in.readEnum(ColumnMetadata.Kind.values()),
            in.readInt(),
            in.readBoolean(),
            in.readInt(),
            in.beginSection(MASK)
                ? new ColumnMask(in.readText(), in.readList(SchemaCodec::readArgument))
                : null,
            in.readSection(CONSTRAINTS, SchemaCodec::readConstraint)));
  }

  private static ColumnMask.Argument readArgument(MetadataInput in) throws IOException {
    boolean hasValue = in.readBoolean();
    String hex = in.readText();
    return new ColumnMask.Argument(hasValue ? hex : null);
  }

  private static void writeOptions(MetadataOutput out, TableOptions options) throws IOException {
    out.writeUTF(options.comment());
    out.writeDouble(options.bloomFilterFpChance());
    out.writeTexts(options.caching());
    out.writeBoolean(options.cdc());
    out.writeTexts(options.compaction());
    out.writeTexts(options.compression());
    out.writeDouble(options.crcCheckChance());
    out.writeInt(options.defaultTimeToLiveSeconds());
    out.writeInt(options.gcGraceSeconds());
    out.writeInt(options.memtableFlushPeriodMillis());
    out.writeInt(options.minIndexInterval());
    out.writeInt(options.maxIndexInterval());
    out.writeUTF(options.memtable());
    out.writeUTF(options.readRepair());
    out.writeUTF(options.speculativeRetry());
    out.writeUTF(options.additionalWritePolicy());
    out.writeBoolean(options.allowAutoSnapshot());
    out.writeBoolean(options.incrementalBackups());
    if (options.namesDefaultGrace()) {
      out.beginSection(NAMES_DEFAULT_GRACE);
    }
    out.endRecord();
  }

  private static TableOptions readOptions(MetadataInput in) throws IOException {
    return in.endRecord(
        new TableOptions(
            in.readText(),
            in.readDouble(),
            in.readTextMap(),
            in.readBoolean(),
            in.readTextMap(),
            in.readTextMap(),
            in.readDouble(),
            in.readInt(),
            in.readInt(),
            in.readInt(),
            in.readInt(),
            in.readInt(),
            in.readText(),
            in.readText(),
            in.readText(),
            in.readText(),
            in.readBoolean(),
            in.readBoolean(),
            in.beginSection(NAMES_DEFAULT_GRACE)));
  }

  private static void writeIndex(MetadataOutput out, IndexMetadata index) throws IOException {
    out.writeUTF(index.name());
    out.writeInt(index.columnId());
    out.writeEnum(index.target());
    out.writeUTF(index.className());
    out.writeTexts(index.options());
    out.endRecord();
  }

  private static IndexMetadata readIndex(MetadataInput in) throws IOException {
    return in.endRecord(
        new IndexMetadata(
            in.readText(),
            in.readInt(),
            in.readEnum(IndexMetadata.Target.values()),
            in.readText(),
            in.readTextMap()));
  }

  private static void writeView(MetadataOutput out, ViewMetadata view) throws IOException {
    out.writeUuid(view.id());
    out.writeUTF(view.name());
    for (List<Integer> ids :
        List.of(view.partitionKey(), view.clustering(), view.descending(), view.selected())) {
      out.writeList(ids, MetadataOutput::writeInt);
    }
    out.writeList(view.where(), SchemaCodec::writeRestriction);
    writeOptions(out, view.options());
    out.endRecord();
  }

  private static ViewMetadata readView(MetadataInput in) throws IOException {
    return in.endRecord(
        new ViewMetadata(
            in.readUuid(),
            in.readText(),
            in.readList(MetadataInput::readInt),
            in.readList(MetadataInput::readInt),
            in.readList(MetadataInput::readInt),
            in.readList(MetadataInput::readInt),
            in.readList(SchemaCodec::readRestriction),
            readOptions(in)));
  }

  private static void writeRestriction(MetadataOutput out, ViewRestriction restriction)
      throws IOException {
    out.writeEnum(restriction.form());
    out.writeList(restriction.columnIds(), MetadataOutput::writeInt);
    out.writeEnum(restriction.comparison());
    out.writeUTF(restriction.text());
    out.writeList(restriction.values(), (to, alternative) -> to.writeTexts(alternative));
    out.endRecord();
  }

  private static ViewRestriction readRestriction(MetadataInput in) throws IOException {
    return in.endRecord(
        new ViewRestriction(
            in.readEnum(ViewRestriction.Form.values()),
            in.readList(MetadataInput::readInt),
            in.readEnum(ViewRestriction.Comparison.values()),
            in.readText(),
            in.readList(from -> from.readList(MetadataInput::readText))));
  }
}
