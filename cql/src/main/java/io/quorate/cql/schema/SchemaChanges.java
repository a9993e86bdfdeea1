package io.quorate.cql.schema;

import io.quorate.coordinator.Coordinator;
import io.quorate.coordinator.RequestFailure;
import io.quorate.coordinator.metadata.ChangeOutcome;
import io.quorate.coordinator.metadata.ClusterMetadata;
import io.quorate.coordinator.metadata.ColumnMetadata;
import io.quorate.coordinator.metadata.Feature;
import io.quorate.coordinator.metadata.KeyspaceMetadata;
import io.quorate.coordinator.metadata.MetadataChange;
import io.quorate.coordinator.metadata.NodeInfo;
import io.quorate.coordinator.metadata.Replication;
import io.quorate.coordinator.metadata.TableMetadata;
import io.quorate.coordinator.metadata.TableOptions;
import io.quorate.coordinator.roles.Access;
import io.quorate.cql.parser.QualifiedName;
import io.quorate.cql.parser.Statement;
import io.quorate.cql.request.ClientState;
import io.quorate.cql.request.Errors;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.cql.system.SystemTables;
import io.quorate.environment.Answer;
import io.quorate.environment.Randomness;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.protocol.SchemaChange;
import io.quorate.protocol.SchemaChange.Change;
import io.quorate.protocol.SchemaChange.Target;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.CqlType.VectorType;
import io.quorate.protocol.types.InvalidTypeException;
import io.quorate.protocol.types.TypeParser;
import io.quorate.protocol.types.TypeSize;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Executes statements that change the schema, as changes of the cluster metadata. If another change
 * was applied first, the change is computed again. Stateless, safe for concurrent use.
 */
public final class SchemaChanges {
  private static final int MAX_NAME_LENGTH = 48;
  private static final int MAX_TABLE_NAME_LENGTH = 222;

  private static final int MAX_ATTEMPTS = 8;

  private final Coordinator coordinator;
  private final SystemTables system;
  private final Randomness random;

  public SchemaChanges(Coordinator coordinator, SystemTables system, Randomness random) {
    this.coordinator = coordinator;
    this.system = system;
    this.random = random;
  }

  /** A metadata change, the notification for clients, and the warnings for this client. */
  private record Planned(MetadataChange change, SchemaChange told, List<String> warnings) {
    Planned(MetadataChange change, SchemaChange told) {
      this(change, told, List.of());
    }
  }

  public void run(
      Statement.SchemaStatement statement,
      Schema schema,
      ClientState client,
      long deadlineNanos,
      Consumer<Response> answer) {
    attempt(statement, schema, client, deadlineNanos, answer, 1);
  }

  private void attempt(
      Statement.SchemaStatement statement,
      Schema schema,
      ClientState client,
      long deadlineNanos,
      Consumer<Response> answer,
      int attempt) {
    Access access = client.access(schema.metadata().roles());
    SchemaAuthorization.check(statement, schema, access);
    Planned planned = plan(statement, schema);
    if (planned == null) {
      answer.accept(Response.VoidResult.INSTANCE);
      return;
    }
    coordinator.change(
        withCreator(planned.change(), access),
        deadlineNanos,
        new Answer<ChangeOutcome, RequestFailure>() {
          @Override
          public void succeeded(ChangeOutcome outcome) {
            switch (outcome) {
              case ChangeOutcome.Applied applied ->
                  answer.accept(
                      new Response.SchemaChanged(
                          planned.told(), warnings(planned, applied.metadata())));
              case ChangeOutcome.Unchanged unchanged -> answer.accept(Response.VoidResult.INSTANCE);
              case ChangeOutcome.AlreadyExists exists ->
                  answer.accept(
                      new Response.Failure(
                          ErrorCode.ALREADY_EXISTS,
                          exists.message(),
                          new ErrorDetails.AlreadyExists(exists.keyspace(), exists.table())));
              case ChangeOutcome.Invalid invalid ->
                  answer.accept(new Response.Failure(ErrorCode.INVALID, invalid.message()));
              case ChangeOutcome.Conflict conflict -> again();
            }
          }

          private void again() {
            if (attempt == MAX_ATTEMPTS) {
              answer.accept(
                  new Response.Failure(
                      ErrorCode.SERVER_ERROR,
                      "The schema was changed by other statements at the same time. Nothing was"
                          + " done; try again"));
              return;
            }
            Schema newer = new Schema(coordinator.metadata(), system, schema.currentKeyspace());
            Errors.answering(
                answer,
                () ->
                    SchemaChanges.this.attempt(
                        statement, newer, client, deadlineNanos, answer, attempt + 1));
          }

          @Override
          public void failed(RequestFailure failure) {
            answer.accept(failure.response());
          }
        });
  }

  /** The role that creates a keyspace or a table gets all permissions on it. */
  private static MetadataChange withCreator(MetadataChange change, Access access) {
    boolean creates =
        change instanceof MetadataChange.CreateKeyspace
            || change instanceof MetadataChange.CreateTable;
    return creates && !access.name().isEmpty()
        ? new MetadataChange.CreateAs(access.name(), change)
        : change;
  }

  private static List<String> warnings(Planned planned, ClusterMetadata now) {
    return planned.change() instanceof MetadataChange.AlterKeyspace alter
            && now.isMoving(alter.name())
        ? List.of(
            "The replicas of keyspace "
                + alter.name()
                + " are changing in the background. No repair is needed. 'nodetool cluster status'"
                + " shows the progress.")
        : planned.warnings();
  }

  /** Computes the change. Returns null when there is nothing to do. */
  private @Nullable Planned plan(Statement.SchemaStatement statement, Schema schema) {
    return switch (statement) {
      case Statement.CreateKeyspace create -> createKeyspace(create, schema);
      case Statement.AlterKeyspace alter -> alterKeyspace(alter, schema);
      case Statement.DropKeyspace drop -> {
        notSystem(drop.name());
        yield new Planned(
            new MetadataChange.DropKeyspace(drop.name(), drop.ifExists()),
            new SchemaChange(Change.DROPPED, Target.KEYSPACE, drop.name(), ""));
      }
      case Statement.CreateTable create -> createTable(create, schema);
      case Statement.CreateTableLike like -> createTableLike(like, schema);
      case Statement.AlterTable alter -> alterTable(alter, schema);
      case Statement.DropTable drop -> {
        String keyspace = keyspace(drop.table(), schema);
        yield new Planned(
            new MetadataChange.DropTable(keyspace, drop.table().name(), drop.ifExists()),
            new SchemaChange(Change.DROPPED, Target.TABLE, keyspace, drop.table().name()));
      }
      case Statement.CreateIndex create -> createIndex(create, schema);
      case Statement.DropIndex drop -> dropIndex(drop, schema);
      case Statement.DropUnsupported drop -> {
        String name = keyspace(drop.name(), schema) + "." + drop.name().name() + drop.signature();
        if (!drop.ifExists()) {
          throw RequestException.invalid(drop.kind() + " '" + name + "' doesn't exist");
        }
        yield null;
      }
      case Statement.CreateType create -> createType(create, schema);
      case Statement.AlterType alter -> alterType(alter, schema);
      case Statement.DropType drop -> {
        String keyspace = keyspace(drop.type(), schema);
        yield new Planned(
            new MetadataChange.DropType(keyspace, drop.type().name(), drop.ifExists()),
            new SchemaChange(Change.DROPPED, Target.TYPE, keyspace, drop.type().name()));
      }
    };
  }

  private void notSystem(String keyspace) {
    if (system.isSystem(keyspace)) {
      throw RequestException.unauthorized(keyspace + " keyspace is not user-modifiable.");
    }
  }

  private String keyspace(QualifiedName name, Schema schema) {
    String keyspace = schema.keyspaceOf(name);
    notSystem(keyspace);
    return keyspace;
  }

  // ---- keyspaces

  private Planned createKeyspace(Statement.CreateKeyspace create, Schema schema) {
    if (system.isSystem(create.name())) {
      throw RequestException.invalid(
          "System keyspace '" + create.name() + "' is not user-modifiable");
    }
    checkKeyspaceName(create.name());
    KeyspaceOptions options =
        KeyspaceOptions.of(create.name(), create.properties(), schema.metadata());
    if (options.replication() == null) {
      throw RequestException.invalid("Missing mandatory option 'replication'");
    }
    return new Planned(
        new MetadataChange.CreateKeyspace(
            new KeyspaceMetadata(
                create.name(),
                options.replication(),
                options.durableWrites() == null || options.durableWrites(),
                Objects.requireNonNullElse(options.commitLogSync(), SyncMode.DEFAULT)),
            create.ifNotExists()),
        new SchemaChange(Change.CREATED, Target.KEYSPACE, create.name(), ""),
        options.warnings(create.name(), schema.metadata()));
  }

  private @Nullable Planned alterKeyspace(Statement.AlterKeyspace alter, Schema schema) {
    if (SystemTables.REPLICATED_IN_CASSANDRA.contains(alter.name())) {
      return null;
    }
    notSystem(alter.name());
    KeyspaceMetadata old = schema.metadata().keyspace(alter.name());
    if (old == null) {
      if (alter.ifExists()) {
        return null;
      }
      throw RequestException.invalid("Keyspace '" + alter.name() + "' doesn't exist");
    }
    KeyspaceOptions options =
        KeyspaceOptions.of(alter.name(), alter.properties(), schema.metadata());
    Replication replication = options.replication();
    MetadataChange.AlterKeyspace change =
        new MetadataChange.AlterKeyspace(
            alter.name(),
            replication == null ? old.replication() : replication,
            options.durableWrites() == null ? old.durableWrites() : options.durableWrites(),
            Objects.requireNonNullElse(options.commitLogSync(), old.commitLogSync()));
    checkNodes(schema.metadata(), change);
    return new Planned(
        change,
        new SchemaChange(Change.UPDATED, Target.KEYSPACE, alter.name(), ""),
        options.warnings(alter.name(), schema.metadata()));
  }

  /**
   * Refuses a change that would have to wait for nodes that are down. Meanwhile, conditional
   * updates could find no majority of the new replicas.
   */
  private void checkNodes(ClusterMetadata metadata, MetadataChange.AlterKeyspace change) {
    boolean begins =
        !metadata.isMoving(change.name())
            && metadata.apply(change) instanceof ChangeOutcome.Applied applied
            && applied.metadata().isMoving(change.name());
    List<String> down = new ArrayList<>();
    for (NodeInfo node : begins ? metadata.nodes() : List.<NodeInfo>of()) {
      if (!coordinator.isAlive(node.hostId())) {
        down.add(node.internode().toString());
      }
    }
    if (!down.isEmpty()) {
      throw RequestException.invalid(
          "The replicas of keyspace "
              + change.name()
              + " cannot change while nodes are down: "
              + String.join(", ", down)
              + ". Start them, or remove them first (nodetool removenode)");
    }
  }

  private static void checkKeyspaceName(String name) {
    if (!name.matches("\\w+")) {
      throw RequestException.invalid(
          "Keyspace name must not be empty and must contain alphanumeric or underscore characters only"
              + " (got \""
              + name
              + "\")");
    }
    if (name.length() > MAX_NAME_LENGTH) {
      throw RequestException.invalid(tooLong("Keyspace", name, MAX_NAME_LENGTH));
    }
  }

  private static String tooLong(String what, String name, int maxLength) {
    return "%s name must not be more than %d characters long (got %d characters for \"%s\")"
        .formatted(what, maxLength, name.length(), name);
  }

  private static void checkTableName(String keyspace, String name) {
    String table = keyspace + "." + name + ": ";
    if (!name.matches("\\w+")) {
      throw RequestException.config(
          table
              + "Table name must not be empty or not contain non-alphanumeric-underscore"
              + " characters (got \""
              + name
              + "\")");
    }
    if (name.length() > MAX_TABLE_NAME_LENGTH) {
      throw RequestException.config(table + tooLong("Table", name, MAX_TABLE_NAME_LENGTH));
    }
  }

  // ---- tables

  private @Nullable Planned createTable(Statement.CreateTable create, Schema schema) {
    String keyspace = keyspace(create.table(), schema);
    checkTableName(keyspace, create.table().name());
    if (schema.metadata().keyspace(keyspace) == null) {
      throw RequestException.invalid("Keyspace '" + keyspace + "' doesn't exist");
    }
    if (create.ifNotExists() && schema.metadata().table(keyspace, create.table().name()) != null) {
      return null;
    }
    if (create.compactStorage()) {
      throw RequestException.notYet("COMPACT STORAGE");
    }
    TableOptions options = TableProperties.ofNewTable(create.properties());
    List<ColumnMetadata> columns = TableColumns.of(create, keyspace, schema.userTypes(keyspace));
    return creating(
        newTable(keyspace, create.table(), columns, options), create.ifNotExists(), schema);
  }

  private Planned createTableLike(Statement.CreateTableLike like, Schema schema) {
    String keyspace = keyspace(like.table(), schema);
    checkTableName(keyspace, like.table().name());
    String sourceKeyspace = keyspace(like.source(), schema);
    KeyspaceMetadata from = existing("Source", sourceKeyspace, schema);
    TableMetadata source = from.table(like.source().name());
    if (source == null) {
      throw RequestException.invalid(
          "Source Table '" + sourceKeyspace + "." + like.source().name() + "' doesn't exist");
    }
    KeyspaceMetadata to = existing("Target", keyspace, schema);
    TableMetadata table =
        newTable(
            keyspace,
            like.table(),
            TableColumns.copied(source, from, to),
            TableProperties.apply(like.properties(), source.options()));
    return creating(
        like.withIndexes() ? IndexDefinitions.copied(source, to, table) : table,
        like.ifNotExists(),
        schema);
  }

  private static KeyspaceMetadata existing(String role, String name, Schema schema) {
    KeyspaceMetadata keyspace = schema.metadata().keyspace(name);
    if (keyspace == null) {
      throw RequestException.invalid(role + " Keyspace '" + name + "' doesn't exist");
    }
    return keyspace;
  }

  private TableMetadata newTable(
      String keyspace, QualifiedName name, List<ColumnMetadata> columns, TableOptions options) {
    return new TableMetadata(
        random.nextUuid(), keyspace, name.name(), columns, List.of(), columns.size(), options);
  }

  private static Planned creating(TableMetadata table, boolean ifNotExists, Schema schema) {
    if (table.isCounter() && !schema.metadata().isKnownToAll(Feature.COUNTERS)) {
      throw RequestException.invalid(
          "A table with counters can be created once all nodes run a version that supports them");
    }
    checkOptions(table, schema);
    checkMasks(table, schema);
    table.columns().forEach(column -> checkVectors(column.type(), schema));
    return new Planned(
        new MetadataChange.CreateTable(table, ifNotExists),
        new SchemaChange(Change.CREATED, Target.TABLE, table.keyspace(), table.name()));
  }

  private @Nullable Planned alterTable(Statement.AlterTable alter, Schema schema) {
    String keyspace = keyspace(alter.table(), schema);
    TableMetadata before = schema.metadata().table(keyspace, alter.table().name());
    if (before == null) {
      if (alter.ifExists()) {
        return null;
      }
      throw RequestException.invalid(
          "Table '" + keyspace + "." + alter.table().name() + "' doesn't exist");
    }
    TableMetadata after =
        switch (alter.change()) {
          case Statement.AddColumns add ->
              TableColumns.added(
                  before,
                  add,
                  schema.userTypes(keyspace),
                  schema.metadata().isKnownToAll(Feature.SCHEMA_KEEPS_ROWS));
          case Statement.DropColumns drop ->
              TableColumns.dropped(before, drop, droppedAtMicros(drop));
          case Statement.RenameColumns rename -> TableColumns.renamed(before, rename);
          case Statement.AlterColumnType type ->
              throw RequestException.invalid("Altering column types is no longer supported");
          case Statement.MaskColumn mask ->
              TableColumns.masked(before, mask, schema.userTypes(keyspace));
          case Statement.SetOptions set -> {
            if (set.properties().containsKey("id")) {
              throw RequestException.config("Cannot alter table id.");
            }
            yield before.withOptions(TableProperties.apply(set.properties(), before.options()));
          }
        };
    checkOptions(after, schema);
    checkMasks(after, schema);
    after.columns().forEach(column -> checkVectors(column.type(), schema));
    return altering(before, after);
  }

  private static @Nullable Planned altering(TableMetadata before, TableMetadata after) {
    return after.equals(before)
        ? null
        : new Planned(
            new MetadataChange.AlterTable(before, after),
            new SchemaChange(Change.UPDATED, Target.TABLE, before.keyspace(), before.name()));
  }

  private static void checkMasks(TableMetadata table, Schema schema) {
    if (table.hasMasks() && !schema.metadata().isKnownToAll(Feature.ROLES)) {
      throw RequestException.invalid(
          "Columns can be masked when all nodes run this version; upgrade the others first");
    }
  }

  /** Refuses vectors that older nodes could not read in the metadata. */
  private static void checkVectors(CqlType type, Schema schema) {
    if (schema.metadata().isKnownToAll(Feature.ALL_VECTORS)) {
      return;
    }
    if (type instanceof VectorType vector
        && (!(vector.element() instanceof Scalar)
            || vector.fixedLengthBytes() == CqlType.VARIABLE_LENGTH
            || vector.dimension() > 8_192)) {
      throw RequestException.invalid(
          "The type "
              + type
              + " can be used when all nodes run this version; upgrade the others first");
    }
    type.parts().forEach(part -> checkVectors(part, schema));
  }

  private static void checkOptions(TableMetadata table, Schema schema) {
    ClusterMetadata metadata = schema.metadata();
    if ((StorageOptions.areNew(table.options())
            && !metadata.isKnownToAll(Feature.ALL_STORAGE_OPTIONS))
        || (StorageOptions.areWider(table.options())
            && !metadata.isKnownToAll(Feature.WIDER_COMPACTION_OPTIONS))) {
      throw RequestException.config(
          "These options of compaction or compression can be used when all nodes run this version;"
              + " upgrade the others first");
    }
    if (!(table.options().allowAutoSnapshot() && table.options().incrementalBackups())
        && !schema.metadata().isKnownToAll(Feature.BACKUP_OPTIONS)) {
      throw RequestException.config(
          "allow_auto_snapshot and incremental_backups can be false when all nodes run this"
              + " version; upgrade the others first");
    }
    if (table.isCounter() && table.options().defaultTimeToLiveSeconds() > 0) {
      throw RequestException.invalid("Cannot set default_time_to_live on a table with counters");
    }
  }

  /**
   * The time up to which the cells of dropped columns are hidden.
   *
   * @throws RequestException when this node's clock is wrong and the statement has no timestamp
   */
  private long droppedAtMicros(Statement.DropColumns drop) {
    Long given = drop.timestampMicros();
    long micros = given == null ? coordinator.nextTimestampMicros() : given;
    if (given == null && micros == QueryParameters.NO_TIMESTAMP) {
      throw RequestException.wrongClock(coordinator);
    }
    return micros;
  }

  // ---- indexes

  private @Nullable Planned createIndex(Statement.CreateIndex create, Schema schema) {
    String keyspaceName = keyspace(create.table(), schema);
    KeyspaceMetadata keyspace = schema.metadata().keyspace(keyspaceName);
    if (keyspace == null) {
      throw RequestException.invalid("Keyspace '" + keyspaceName + "' doesn't exist");
    }
    TableMetadata table = keyspace.table(create.table().name());
    if (table == null) {
      throw RequestException.invalid("Table '" + create.table().name() + "' doesn't exist");
    }
    if (!schema.metadata().isKnownToAll(Feature.INDEXES)) {
      throw RequestException.invalid(
          "An index can be created when all nodes run this version; upgrade the others first");
    }
    return altering(table, IndexDefinitions.added(keyspace, table, create));
  }

  private @Nullable Planned dropIndex(Statement.DropIndex drop, Schema schema) {
    String keyspace = keyspace(drop.index(), schema);
    TableMetadata table = schema.tableOfIndex(drop.index());
    if (table == null && !drop.ifExists()) {
      // The last quotation mark is Cassandra's.
      throw RequestException.invalid(
          "Index '" + keyspace + "." + drop.index().name() + "' doesn't exist'");
    }
    return table == null
        ? null
        : altering(table, IndexDefinitions.dropped(table, drop.index().name()));
  }

  // ---- types

  private Planned createType(Statement.CreateType create, Schema schema) {
    String keyspace = keyspace(create.type(), schema);
    if (create.type().name().length() > MAX_TABLE_NAME_LENGTH) {
      throw RequestException.invalid(tooLong("Type", create.type().name(), MAX_TABLE_NAME_LENGTH));
    }
    List<String> names = new ArrayList<>();
    List<CqlType> types = new ArrayList<>();
    long size = 0;
    for (Statement.ColumnDefinition field : create.fields()) {
      if (names.contains(field.name())) {
        throw RequestException.invalid(
            "Duplicate field name '" + field.name() + "' in type '" + create.type().name() + "'");
      }
      CqlType type = fieldType(field, schema.userTypes(keyspace));
      checkVectors(type, schema);
      size += TypeSize.of(type);
      checkSize("Type " + keyspace + "." + create.type().name(), size);
      checkDepth("Type " + keyspace + "." + create.type().name(), TypeSize.depth(type) + 1);
      names.add(checkedField(field.name()));
      types.add(type);
    }
    return new Planned(
        new MetadataChange.CreateType(
            new UserType(
                keyspace,
                create.type().name(),
                names,
                types,
                false,
                schema.metadata().isKnownToAll(Feature.SCHEMA_KEEPS_ROWS)),
            create.ifNotExists()),
        new SchemaChange(Change.CREATED, Target.TYPE, keyspace, create.type().name()));
  }

  /** Limits the name of a field, because the metadata repeats it wherever its type is used. */
  private static String checkedField(String name) {
    if (name.length() > MAX_TABLE_NAME_LENGTH) {
      throw RequestException.invalid(tooLong("Field", name, MAX_TABLE_NAME_LENGTH));
    }
    return name;
  }

  private static CqlType fieldType(
      Statement.ColumnDefinition field, TypeParser.UserTypes userTypes) {
    CqlType type = parse(field.type(), userTypes);
    if (type == Scalar.COUNTER) {
      throw RequestException.invalid("A user type cannot contain counters");
    }
    if (type instanceof UserType user && !user.isFrozen()) {
      throw RequestException.invalid("A user type cannot contain non-frozen UDTs");
    }
    return type;
  }

  /**
   * Refuses a type or table that is too large for the memory of the nodes.
   *
   * @param size the size of all its fields or columns ({@link TypeSize})
   */
  static void checkSize(String typeOrTable, long size) {
    if (size > TypeSize.MAX) {
      throw RequestException.invalid(
          typeOrTable
              + " would have more than "
              + TypeSize.MAX
              + " fields, including those of nested types");
    }
  }

  /** Refuses a type or table with types so deep that the nodes could not process them. */
  static void checkDepth(String typeOrTable, int depth) {
    if (depth > TypeSize.MAX_DEPTH) {
      throw RequestException.invalid(
          typeOrTable + " would have more than " + TypeSize.MAX_DEPTH + " levels of nested types");
    }
  }

  static CqlType parse(String text, TypeParser.UserTypes userTypes) {
    try {
      return TypeParser.parse(text, userTypes);
    } catch (InvalidTypeException e) {
      throw RequestException.invalid(String.valueOf(e.getMessage()));
    }
  }

  private @Nullable Planned alterType(Statement.AlterType alter, Schema schema) {
    String keyspace = keyspace(alter.type(), schema);
    KeyspaceMetadata found = schema.metadata().keyspace(keyspace);
    UserType before = found == null ? null : found.type(alter.type().name());
    if (found == null || before == null) {
      if (alter.ifExists()) {
        return null;
      }
      throw RequestException.invalid(
          "Type " + keyspace + "." + alter.type().name() + " doesn't exist");
    }
    List<String> names = new ArrayList<>(before.fieldNames());
    List<CqlType> types = new ArrayList<>(before.fieldTypes());
    switch (alter.change()) {
      case Statement.AddField add -> {
        if (names.contains(add.field().name())) {
          if (add.ifNotExists()) {
            return null;
          }
          throw RequestException.invalid(
              "Cannot add field "
                  + add.field().name()
                  + " to type "
                  + keyspace
                  + "."
                  + before.name()
                  + ": a field with name "
                  + add.field().name()
                  + " already exists");
        }
        CqlType type = fieldType(add.field(), schema.userTypes(keyspace));
        String newField =
            "Cannot add new field "
                + add.field().name()
                + " of type "
                + type
                + " to user type "
                + keyspace
                + "."
                + before.name();
        if (type.mentions(before)) {
          throw RequestException.invalid(newField + " as it would create a circular reference");
        }
        refuseIfUsedInKeys(found, before, newField);
        checkSizesWith(found, before, type);
        checkVectors(type, schema);
        names.add(checkedField(add.field().name()));
        types.add(type);
      }
      case Statement.RenameFields rename -> {
        for (Statement.Renaming renaming : rename.renamings()) {
          int at = before.fieldIndex(renaming.from());
          if (at >= 0) {
            names.set(at, checkedField(renaming.to()));
          } else if (!rename.ifExists()) {
            throw RequestException.invalid(
                "Unkown field %s in user type %s.%s"
                    .formatted(renaming.from(), keyspace, before.name()));
          }
        }
        Set<String> seen = new HashSet<>();
        for (String name : names) {
          if (!seen.add(name)) {
            throw RequestException.invalid("Duplicate field name " + name + " in type " + keyspace);
          }
        }
        if (names.equals(before.fieldNames())) {
          return null;
        }
      }
      case Statement.AlterFieldType field ->
          throw RequestException.invalid("Altering field types is no longer supported");
    }
    boolean isGrowable =
        before.isGrowable()
            || (types.size() > before.fieldTypes().size()
                && schema.metadata().isKnownToAll(Feature.SCHEMA_KEEPS_ROWS));
    return new Planned(
        new MetadataChange.AlterType(
            before, before.withFields(names, types).withGrowable(isGrowable)),
        new SchemaChange(Change.UPDATED, Target.TYPE, keyspace, before.name()));
  }

  /** Checks all types and tables that contain a user type, because they get its new field, too. */
  private static void checkSizesWith(KeyspaceMetadata keyspace, UserType grown, CqlType newField) {
    for (UserType type : keyspace.types().values()) {
      checkSizeWith("Type " + keyspace.name() + "." + type.name(), List.of(type), grown, newField);
    }
    for (TableMetadata table : keyspace.tables().values()) {
      List<CqlType> types = table.columns().stream().map(ColumnMetadata::type).toList();
      checkSizeWith("Table " + table, types, grown, newField);
    }
  }

  private static void checkSizeWith(
      String typeOrTable, List<? extends CqlType> types, UserType grown, CqlType newField) {
    long uses = types.stream().mapToLong(type -> TypeSize.uses(type, grown)).sum();
    if (uses > 0) {
      long size = types.stream().mapToLong(TypeSize::of).sum();
      checkSize(typeOrTable, size + uses * TypeSize.of(newField));
      types.forEach(type -> checkDepth(typeOrTable, TypeSize.depthWith(type, grown, newField)));
    }
  }

  private static void refuseIfUsedInKeys(
      KeyspaceMetadata keyspace, UserType type, String newField) {
    List<TableMetadata> fixing = keyspace.tablesBlockingNewField(type);
    if (fixing.isEmpty()) {
      return;
    }
    String tables = fixing.stream().map(TableMetadata::toString).collect(Collectors.joining(", "));
    throw RequestException.invalid(
        newField
            + (type.isGrowable()
                ? " as the type is being used in partition key by the following tables: " + tables
                : " as the keys of these tables were stored by an early build that does not support"
                    + " this: "
                    + tables
                    + ". Copy their rows to tables with a new type"));
  }
}
