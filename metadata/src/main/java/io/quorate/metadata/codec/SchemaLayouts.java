package io.quorate.metadata.codec;

import io.quorate.metadata.schema.Annotations;
import io.quorate.metadata.schema.ColumnConstraint;
import io.quorate.metadata.schema.ColumnMask;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.IndexMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Persistent;
import io.quorate.metadata.schema.Regexp;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableMetadata.DroppedColumn;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.metadata.schema.ViewMetadata;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.CqlType.VectorType;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Declares the {@link Layouts} of keyspaces and their contents. */
final class SchemaLayouts {
  /** The tag of the annotations, in a keyspace and in a change. */
  static final int ANNOTATIONS = 3;

  private SchemaLayouts() {}

  static void declare(Layouts all) {
    declareTypes(all);
    declareColumns(all);

    all.record(TableOptions.class).section(1, "namesDefaultGrace", false).closed();
    all.keyed(TableMetadata.class, TableMetadata::name);
    all.add(
        TableMetadata.class,
        all.record(StoredTableMetadata.class)
            .section(1, "dropped", List.of())
            .section(2, "indexes", List.of())
            .section(3, "views", List.of())
            .section(4, "publicId", null)
            .closed()
            .standingFor(StoredTableMetadata::of, StoredTableMetadata::restored));

    all.bare(Replication.Simple.class, Replication.NetworkTopology.class, Replication.Local.class);
    all.union(Replication.class, "replication")
        .kind(1, Replication.Simple.class)
        .kind(2, Replication.NetworkTopology.class)
        .kind(3, Replication.Local.class);
    all.bare(Annotations.Key.class, Annotations.class, CreatedType.class);
    all.keyed(CreatedType.class, created -> created.type.name());
    all.keyed(KeyspaceMetadata.class, KeyspaceMetadata::name);
    // A whole keyspace lacks its truncations, because a backup must not take them elsewhere.
    all.record(KeyspaceMetadata.class)
        .wholeAs(
            all.record(StoredKeyspace.class)
                .section(1, "types", Collections.emptySortedMap())
                .section(2, "tables", Collections.emptySortedMap())
                .section(ANNOTATIONS, "annotations", Annotations.NONE)
                .closed()
                .standingFor(StoredKeyspace::of, StoredKeyspace::restored));
  }

  /** A user type includes its fields, so that a type can be decoded without the schema. */
  private static void declareTypes(Layouts all) {
    UnionCodec<CqlType> types = all.union(CqlType.class, "type");
    all.record(ListType.class).first("isFrozen").bare();
    all.record(SetType.class).first("isFrozen").bare();
    all.record(MapType.class).first("isFrozen").bare();
    all.bare(TupleType.class, VectorType.class, Field.class, StoredUserType.class);
    Codec<UserType> user =
        all.of(StoredUserType.class).standingFor(StoredUserType::of, StoredUserType::restored);
    types
        .kind(1, Scalar.class)
        .kind(2, ListType.class)
        .kind(3, SetType.class)
        .kind(4, MapType.class)
        .kind(5, TupleType.class)
        .kind(6, UserType.class::isInstance, user.standingFor(UserType.class::cast, type -> type))
        .kind(7, VectorType.class);
    all.union(UserType.class, "user type").kind(6, _ -> true, user);
  }

  private static void declareColumns(Layouts all) {
    all.add(Regexp.class, all.of(String.class).standingFor(Regexp::text, Regexp::new));
    all.bare(
        ColumnConstraint.NotNull.class,
        ColumnConstraint.ValidJson.class,
        ColumnConstraint.Matched.class,
        ColumnConstraint.Compared.class);
    all.union(ColumnConstraint.class, "constraint")
        .kind(1, ColumnConstraint.NotNull.class)
        .kind(2, ColumnConstraint.ValidJson.class)
        .kind(3, ColumnConstraint.Matched.class)
        .kind(4, ColumnConstraint.Compared.class);
    all.add(
        ColumnMask.Argument.class,
        all.record(StoredArgument.class)
            .bare()
            .standingFor(
                it ->
                    new StoredArgument(it.hex() != null, Objects.requireNonNullElse(it.hex(), "")),
                it -> new ColumnMask.Argument(it.hasValue ? it.hex : null)));
    all.bare(ColumnMask.class);
    all.record(ColumnMetadata.class)
        .section(1, "mask", null)
        .section(2, "constraints", List.of())
        .closed();
    all.bare(DroppedColumn.class);
  }

  private record StoredArgument(boolean hasValue, String hex) {}

  private record Field(String name, CqlType type) {}

  private record StoredUserType(
      boolean isFrozen, String keyspace, String name, List<Field> fields) {
    static StoredUserType of(UserType type) {
      List<Field> fields =
          IntStream.range(0, type.fieldNames().size())
              .mapToObj(i -> new Field(type.fieldNames().get(i), type.fieldTypes().get(i)))
              .toList();
      return new StoredUserType(type.isFrozen(), type.keyspace(), type.name(), fields);
    }

    UserType restored() {
      return new UserType(
          keyspace,
          name,
          fields.stream().map(Field::name).toList(),
          fields.stream().map(Field::type).toList(),
          isFrozen);
    }
  }

  private record StoredTableMetadata(
      UUID id,
      String keyspace,
      String name,
      List<ColumnMetadata> columns,
      int nextColumnId,
      TableOptions options,
      List<DroppedColumn> dropped,
      List<IndexMetadata> indexes,
      List<ViewMetadata> views,
      @Nullable UUID publicId) {
    static StoredTableMetadata of(TableMetadata table) {
      return new StoredTableMetadata(
          table.id(),
          table.keyspace(),
          table.name(),
          table.columns(),
          table.nextColumnId(),
          table.options(),
          table.dropped(),
          table.indexes(),
          table.viewDefinitions(),
          table.publicId().equals(table.id()) ? null : table.publicId());
    }

    TableMetadata restored() {
      TableMetadata table =
          new TableMetadata(id, keyspace, name, columns, dropped, nextColumnId, options, indexes);
      table = publicId == null ? table : table.storedAs(id, publicId);
      return views.isEmpty() ? table : table.withViews(views);
    }
  }

  private record CreatedType(UserType type, long epoch) {}

  private record StoredKeyspace(
      String name,
      Replication replication,
      boolean durableWrites,
      SyncMode sync,
      SortedMap<String, CreatedType> types,
      SortedMap<String, TableMetadata> tables,
      Annotations annotations) {
    static StoredKeyspace of(KeyspaceMetadata keyspace) {
      return new StoredKeyspace(
          keyspace.name(),
          keyspace.replication(),
          keyspace.durableWrites(),
          keyspace.commitLogSync(),
          Persistent.updated(
              keyspace.types(),
              (name, type) -> new CreatedType(type, keyspace.typeEpochs().getOrDefault(name, 0L))),
          keyspace.tables(),
          keyspace.annotations());
    }

    KeyspaceMetadata restored() {
      return new KeyspaceMetadata(
          name,
          replication,
          durableWrites,
          sync,
          tables,
          Persistent.updated(types, (_, created) -> created.type),
          Collections.emptySortedMap(),
          Persistent.updated(types, (_, created) -> created.epoch),
          annotations);
    }
  }
}
