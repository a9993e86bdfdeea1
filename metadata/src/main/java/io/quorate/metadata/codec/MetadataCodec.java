package io.quorate.metadata.codec;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.feed.ChangeFeeds;
import io.quorate.metadata.feed.PastRings;
import io.quorate.metadata.repair.RepairRounds;
import io.quorate.metadata.ring.MissedRanges;
import io.quorate.metadata.ring.Newcomer;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Topology;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.roles.Roles;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.settings.ClusterSettings;
import io.quorate.metadata.settings.ClusterVersion;
import io.quorate.metadata.transactions.TransactionState;
import io.quorate.sstable.commitlog.SyncMode;
import io.quorate.sstable.row.TokenRange;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;

/**
 * The binary encoding of metadata: changes for the log of the metadata ring, complete metadata for
 * its snapshots, and the schema for backups. Numbers in brackets are the tags of sections ({@link
 * MetadataOutput}).
 *
 * <pre>
 *   change     := version u8 (1) | kind u8 | components of the record in their order | 0 u8
 *   schema     := version u8 (1) | [1] list of keyspace ({@link SchemaCodec}) | 0 u8
 *   snapshot   := version u8 (1) | epoch i64 | schema epoch i64 | ownership epoch i64
 *               | [1] list of keyspace | [2] list of node | [3] list of removed host ids
 *               | [4] list of transition | [5] {@link VersionCodec version} | [6] map of table id to the epoch
 *                 of its truncation | [7] {@link RoundsCodec repair rounds} | [8] {@link RolesCodec roles}
 *               | [9] only of tables from 0.3.0 | [10] list of newcomer
 *               | [11] list of missed | [12] map of key to (text | epoch i64) of a setting
 *               | [13] {@link BackupCodec backups} | [14] {@link TransactionStateCodec transactions}
 *               | [15] {@link RestoreCodec restore}
 *               | [16] fence i64 | map of table id to feed | map of data centre to removed i32
 *               | [17] past rings | [18] cluster id | 0 u8
 *   feed       := since i64 | map of data centre to epoch i64 | 0 u8
 *   node       := components of {@link NodeInfo} in their order, without the names | [1] name
 *               | [2] name in the metadata ring, unless it is the address | 0 u8
 *   transition := number i64 | kind | step | awaited | receivers | absent | dead | list of node
 *               | [1] keyspace | its previous replication | 0 u8
 *   newcomer   := node | accepts loss u8 | [1] replaced host id | 0 u8
 *   missed     := host id | keyspace | first token i64 | last token i64 | is gained u8
 * </pre>
 *
 * <p><b>An addition needs no new version.</b> A new table option, for example, is a new section of
 * the options, and a view is a new section of its keyspace. A section is absent while its value is
 * empty, or is the one that earlier releases imply. So the bytes stay the same until the addition
 * is used, and a {@link ClusterVersion} delays that until all nodes can read it. A new kind of
 * change gets a new code. Tags and codes are never reused.
 *
 * <p>Equal values have equal bytes, so replicas can compare their states by comparing snapshots.
 */
public final class MetadataCodec {
  private static final int VERSION = 1;

  private static final int KEYSPACES = 1;
  private static final int NODES = 2;
  private static final int REMOVED = 3;
  private static final int TRANSITIONS = 4;
  private static final int CLUSTER_VERSION = 5;
  private static final int TRUNCATIONS = 6;
  private static final int ROUNDS = 7;
  private static final int ROLES = 8;
  private static final int LIFETIME_LIMITS = 9;
  private static final int NEWCOMERS = 10;
  private static final int MISSED = 11;
  private static final int SETTINGS = 12;
  private static final int BACKUPS = 13;
  private static final int TRANSACTIONS = 14;
  private static final int RESTORE = 15;
  private static final int FEEDS = 16;
  private static final int PAST_RINGS = 17;
  private static final int CLUSTER_ID = 18;

  /** The code of a change with a requester. It is never inside another change. */
  private static final int REQUESTED = 46;

  private static final int NAME = 1;
  private static final int RAFT_NAME = 2;
  private static final int REPLACED = 1;
  private static final int ALTERATION = 1;
  private static final int OPTIONS_BEFORE = 1;
  private static final int GIVEN_UP = 2;

  private MetadataCodec() {}

  /** Returns the code of a change. Never reuse one. */
  private static int code(MetadataChange change) {
    return switch (change) {
      case MetadataChange.CreateKeyspace c -> 1;
      case MetadataChange.AlterKeyspace c -> 2;
      case MetadataChange.DropKeyspace c -> 3;
      case MetadataChange.CreateTable c -> 4;
      case MetadataChange.AlterTable c -> 5;
      case MetadataChange.DropTable c -> 6;
      case MetadataChange.CreateType c -> 7;
      case MetadataChange.AlterType c -> 8;
      case MetadataChange.DropType c -> 9;
      case MetadataChange.RegisterNode c -> 10;

      case MetadataChange.BeginTransition c -> 11;
      case MetadataChange.AcknowledgeStep c -> 12;
      case MetadataChange.FinishStreaming c -> 13;
      case MetadataChange.CancelTransition c -> 14;
      case MetadataChange.RaiseVersion c -> 15;
      case MetadataChange.TruncateTable c -> 16;
      case MetadataChange.ExpectImport c -> 41;
      case MetadataChange.BeginRound c -> 17;
      case MetadataChange.CloseRound c -> 18;
      case MetadataChange.LeaveOutOfRound c -> 19;
      case MetadataChange.EndComparison c -> 20;
      case MetadataChange.RewindRounds c -> 45;
      case MetadataChange.CreateAs c -> 22;
      case MetadataChange.ChangeRoles c -> 23;
      case MetadataChange.ChangeSetting c -> 25;
      case MetadataChange.AddNewcomer c -> 27;
      case MetadataChange.DropNewcomer c -> 28;
      case MetadataChange.LeaveOutOfTransition c -> 29;
      case MetadataChange.BackupChange c -> 31;
      case MetadataChange.TransactionChange c -> 32;
      case MetadataChange.RestoreChange c -> 33;
      case MetadataChange.Annotate c -> 40;
      case MetadataChange.Requested c -> REQUESTED;
    };
  }

  public static byte[] encode(MetadataChange change) {
    return write(change, MetadataCodec::writeChange);
  }

  static void writeChange(MetadataOutput out, MetadataChange change) throws IOException {
    out.writeByte(code(change));
    switch (change) {
      case MetadataChange.CreateKeyspace c -> {
        SchemaCodec.writeKeyspace(out, c.keyspace());
        out.writeBoolean(c.ifNotExists());
      }
      case MetadataChange.AlterKeyspace c -> {
        out.writeUTF(c.name());
        SchemaCodec.writeReplication(out, c.replication());
        out.writeBoolean(c.durableWrites());
        out.writeEnum(c.commitLogSync());
        if (c.before() != null) {
          out.beginSection(OPTIONS_BEFORE);
          SchemaCodec.writeKeyspace(out, c.before());
        }
        out.writeSection(GIVEN_UP, c.givenUp(), MetadataOutput::writeUuid);
      }
      case MetadataChange.DropKeyspace c -> {
        out.writeUTF(c.name());
        out.writeBoolean(c.ifExists());
      }
      case MetadataChange.CreateTable c -> {
        SchemaCodec.writeTable(out, c.table());
        out.writeBoolean(c.ifNotExists());
        SchemaCodec.writeAnnotations(out, c.annotations());
      }
      case MetadataChange.Annotate c -> {
        out.writeUTF(c.keyspace());
        SchemaCodec.writeAnnotations(out, c.changes());
      }
      case MetadataChange.AlterTable c -> {
        SchemaCodec.writeTable(out, c.before());
        SchemaCodec.writeTable(out, c.after());
      }
      case MetadataChange.DropTable c -> {
        out.writeUTF(c.keyspace());
        out.writeUTF(c.name());
        out.writeBoolean(c.ifExists());
      }
      case MetadataChange.CreateType c -> {
        TypeCodec.write(out, c.type());
        out.writeBoolean(c.ifNotExists());
      }
      case MetadataChange.AlterType c -> {
        TypeCodec.write(out, c.before());
        TypeCodec.write(out, c.after());
      }
      case MetadataChange.DropType c -> {
        out.writeUTF(c.keyspace());
        out.writeUTF(c.name());
        out.writeBoolean(c.ifExists());
      }
      case MetadataChange.RegisterNode c -> writeNode(out, c.node());
      case MetadataChange.BeginTransition c -> {
        out.writeEnum(c.kind());
        out.writeList(c.nodes(), MetadataCodec::writeNode);
        out.writeUuids(c.dead());
        out.writeBoolean(c.forced());
        out.writeBoolean(c.acceptsLoss());
      }
      case MetadataChange.AcknowledgeStep c -> {
        out.writeLong(c.transition());
        out.writeEnum(c.step());
        out.writeUuid(c.hostId());
      }
      case MetadataChange.FinishStreaming c -> {
        out.writeLong(c.transition());
        out.writeUuid(c.hostId());
        out.writeInt(c.absentCount());
      }
      case MetadataChange.LeaveOutOfTransition c -> {
        out.writeLong(c.transition());
        out.writeUuid(c.hostId());
      }
      case MetadataChange.CancelTransition c -> {
        out.writeLong(c.transition());
        out.writeBoolean(c.keepsNewcomers());
      }
      case MetadataChange.AddNewcomer c -> {
        writeNewcomer(out, c.newcomer());
        out.writeInt(c.knownMembers());
      }
      case MetadataChange.DropNewcomer c -> out.writeUuid(c.hostId());
      case MetadataChange.RaiseVersion c -> out.writeTexts(VersionCodec.encode(c.version()));
      case MetadataChange.TruncateTable c -> out.writeUuid(c.table());
      case MetadataChange.ExpectImport c -> out.writeUuids(c.tables());
      case MetadataChange.BeginRound c -> RoundsCodec.writeBeginning(out, c);
      case MetadataChange.CloseRound c -> RoundsCodec.writeReport(out, c);
      case MetadataChange.LeaveOutOfRound c -> {
        out.writeLong(c.round());
        out.writeUuids(c.hosts());
      }
      case MetadataChange.RewindRounds c -> {
        out.writeLong(c.round());
        out.writeLong(c.wallSeconds());
      }
      case MetadataChange.EndComparison c -> {
        out.writeLong(c.step());
        out.writeUuid(c.hostId());
      }
      case MetadataChange.BackupChange c -> BackupCodec.writeChange(out, c);
      case MetadataChange.TransactionChange c -> TransactionStateCodec.writeChange(out, c);
      case MetadataChange.RestoreChange c -> RestoreCodec.writeChange(out, c);
      case MetadataChange.ChangeSetting c -> {
        out.writeUTF(c.key());
        out.writeBoolean(c.text() != null);
        if (c.text() != null) {
          out.writeUTF(c.text());
        }
      }
      case MetadataChange.CreateAs c -> {
        out.writeUTF(c.creator());
        writeChange(out, c.creation());
      }
      case MetadataChange.Requested c -> {
        RolesCodec.writeRequester(out, c.requester());
        writeChange(out, c.content());
      }
      case MetadataChange.ChangeRoles c -> {
        out.writeLong(c.plannedEpoch());
        out.writeList(c.stored(), RolesCodec::writeRole);
        out.writeTexts(c.dropped());
      }
    }
    out.endRecord();
  }

  /**
   * @throws IllegalArgumentException when the bytes are not a change that this release can read
   */
  public static MetadataChange decodeChange(byte[] bytes) {
    return read(
        bytes,
        in ->
            in.endRecord(
                in.beginSection(REQUESTED)
                    ? new MetadataChange.Requested(
                        RolesCodec.readRequester(in), in.endRecord(readChange(in, in.readByte())))
                    : readChange(in, in.readByte())));
  }

  private static MetadataChange readChange(MetadataInput in, int code) throws IOException {
    return switch (code) {
      case 1 -> new MetadataChange.CreateKeyspace(SchemaCodec.readKeyspace(in), in.readBoolean());
      case 2 ->
          new MetadataChange.AlterKeyspace(
              in.readText(),
              SchemaCodec.readReplication(in),
              in.readBoolean(),
              in.readEnum(SyncMode.values()),
              in.beginSection(OPTIONS_BEFORE) ? SchemaCodec.readKeyspace(in) : null,
              new TreeSet<>(in.readSection(GIVEN_UP, MetadataInput::readUuid)));
      case 3 -> new MetadataChange.DropKeyspace(in.readText(), in.readBoolean());
      case 4 ->
          new MetadataChange.CreateTable(
              SchemaCodec.readTable(in), in.readBoolean(), SchemaCodec.readAnnotations(in));
      case 5 -> new MetadataChange.AlterTable(SchemaCodec.readTable(in), SchemaCodec.readTable(in));
      case 6 -> new MetadataChange.DropTable(in.readText(), in.readText(), in.readBoolean());
      case 7 -> new MetadataChange.CreateType(TypeCodec.readUserType(in), in.readBoolean());
      case 8 ->
          new MetadataChange.AlterType(TypeCodec.readUserType(in), TypeCodec.readUserType(in));
      case 9 -> new MetadataChange.DropType(in.readText(), in.readText(), in.readBoolean());
      case 10 -> new MetadataChange.RegisterNode(readNode(in));
      case 11 -> readBegin(in);
      case 12 ->
          new MetadataChange.AcknowledgeStep(
              in.readLong(), in.readEnum(Transition.Step.values()), in.readUuid());
      case 13 -> new MetadataChange.FinishStreaming(in.readLong(), in.readUuid(), in.readInt());
      case 14 -> new MetadataChange.CancelTransition(in.readLong(), in.readBoolean());
      case 15 -> new MetadataChange.RaiseVersion(VersionCodec.decode(in.readTexts()));
      case 16 -> new MetadataChange.TruncateTable(in.readUuid());
      case 41 -> new MetadataChange.ExpectImport(in.readUuids());
      case 17 -> RoundsCodec.readBeginning(in);
      case 18 -> RoundsCodec.readReport(in);
      case 19 -> new MetadataChange.LeaveOutOfRound(in.readLong(), in.readUuids());
      case 20 -> new MetadataChange.EndComparison(in.readLong(), in.readUuid());
      case 22 -> new MetadataChange.CreateAs(in.readText(), readCreation(in));
      case 23 ->
          new MetadataChange.ChangeRoles(
              in.readLong(), in.readList(RolesCodec::readRole), in.readTexts());
      case 24 -> { // a lifetime limit in the archived log of 0.3.0, which changes nothing now
        in.readUuid();
        in.readLong();
        yield new MetadataChange.RaiseVersion(ClusterVersion.UNSUPPORTED);
      }
      case 25 ->
          new MetadataChange.ChangeSetting(in.readText(), in.readBoolean() ? in.readText() : null);
      case 27 -> new MetadataChange.AddNewcomer(readNewcomer(in), in.readInt());
      case 28 -> new MetadataChange.DropNewcomer(in.readUuid());
      case 29 -> new MetadataChange.LeaveOutOfTransition(in.readLong(), in.readUuid());
      case 31 -> BackupCodec.readChange(in);
      case 32 -> TransactionStateCodec.readChange(in);
      case 33 -> RestoreCodec.readChange(in);
      case 40 -> new MetadataChange.Annotate(in.readText(), SchemaCodec.readAnnotations(in));
      case 45 -> new MetadataChange.RewindRounds(in.readLong(), in.readLong());
      default -> throw MetadataInput.unknown("kind " + code + " of change");
    };
  }

  private static MetadataChange readCreation(MetadataInput in) throws IOException {
    int code = in.readByte();
    if (code != 1 && code != 4) {
      throw MetadataInput.unknown("kind " + code + " of creation");
    }
    return in.endRecord(readChange(in, code));
  }

  /** Reads a change inside the change of a restore. It is never a further one of these. */
  static MetadataChange readChangeOfDriver(MetadataInput in) throws IOException {
    int code = in.readByte();
    if (code == 33) {
      throw MetadataInput.unknown("kind " + code + " of a change by a driver");
    }
    return in.endRecord(readChange(in, code));
  }

  private static MetadataChange readBegin(MetadataInput in) throws IOException {
    Transition.Kind kind = in.readEnum(Transition.Kind.values());
    List<NodeInfo> nodes = in.readList(MetadataCodec::readNode);
    if (nodes.isEmpty() || kind == Transition.Kind.REPLICATION) {
      throw new IOException("a change of the kind " + kind + " with " + nodes.size() + " nodes");
    }
    return new MetadataChange.BeginTransition(
        kind, nodes, in.readUuids(), in.readBoolean(), in.readBoolean());
  }

  /** Encodes metadata for a snapshot. */
  public static byte[] encode(ClusterMetadata metadata) {
    return write(metadata, MetadataCodec::writeSnapshot);
  }

  private static void writeSnapshot(MetadataOutput out, ClusterMetadata metadata)
      throws IOException {
    out.writeLong(metadata.epoch());
    out.writeLong(metadata.schemaEpoch());
    out.writeLong(metadata.ownershipEpoch());
    out.writeSection(KEYSPACES, metadata.keyspaces(), SchemaCodec::writeKeyspace);
    out.writeSection(NODES, metadata.topology().nodes().values(), MetadataCodec::writeNode);
    out.writeSection(REMOVED, metadata.removed(), MetadataOutput::writeUuid);
    out.writeSection(TRANSITIONS, metadata.transitions(), MetadataCodec::writeTransition);
    out.writeSection(
        CLUSTER_VERSION, VersionCodec.encode(metadata.version()), MetadataOutput::writeUTF);
    writeByTable(out, TRUNCATIONS, metadata, KeyspaceMetadata::truncations);
    if (!metadata.repairRounds().equals(RepairRounds.NONE)) {
      out.beginSection(ROUNDS);
      RoundsCodec.write(out, metadata.repairRounds());
    }
    if (metadata.roles().epoch() > 0) {
      out.beginSection(ROLES);
      RolesCodec.write(out, metadata.roles());
    }
    out.writeSection(NEWCOMERS, metadata.newcomers().values(), MetadataCodec::writeNewcomer);
    out.writeSection(MISSED, metadata.missed().all(), MetadataCodec::writeMissed);
    if (!metadata.settings().equals(ClusterSettings.NONE)) {
      out.beginSection(SETTINGS);
      out.writeMap(
          metadata.settings().values(), MetadataOutput::writeUTF, MetadataCodec::writeSetting);
    }
    if (!metadata.backups().equals(BackupState.NONE)) {
      out.beginSection(BACKUPS);
      BackupCodec.write(out, metadata.backups());
    }
    if (!metadata.transactions().equals(TransactionState.NONE)) {
      out.beginSection(TRANSACTIONS);
      TransactionStateCodec.write(out, metadata.transactions());
    }
    Restore restore = metadata.restore();
    if (restore != null) {
      out.beginSection(RESTORE);
      RestoreCodec.write(out, restore);
    }
    if (!metadata.feeds().equals(ChangeFeeds.NONE)) {
      out.beginSection(FEEDS);
      out.writeLong(metadata.feeds().fence());
      out.writeMap(metadata.feeds().byTable(), MetadataOutput::writeUuid, MetadataCodec::writeFeed);
      out.writeMap(metadata.feeds().removed(), MetadataOutput::writeUTF, MetadataOutput::writeInt);
    }
    PastRings rings = metadata.feeds().rings();
    if (!rings.equals(PastRings.NONE)) {
      out.beginSection(PAST_RINGS);
      out.writeLong(rings.since());
      out.writeList(rings.changes(), MetadataCodec::writeRingChange);
    }
    UUID clusterId = metadata.clusterId();
    if (clusterId != null) {
      out.beginSection(CLUSTER_ID);
      out.writeUuid(clusterId);
    }
    out.endRecord();
  }

  private static void writeRingChange(MetadataOutput out, PastRings.Change change)
      throws IOException {
    out.writeLong(change.epoch());
    out.writeList(change.former(), MetadataCodec::writeNode);
    out.writeUuids(change.added());
    out.endRecord();
  }

  private static PastRings.Change readRingChange(MetadataInput in) throws IOException {
    return in.endRecord(
        new PastRings.Change(in.readLong(), in.readList(MetadataCodec::readNode), in.readUuids()));
  }

  private static void writeFeed(MetadataOutput out, ChangeFeeds.Feed feed) throws IOException {
    out.writeLong(feed.since());
    out.writeMap(feed.replicatedSince(), MetadataOutput::writeUTF, MetadataOutput::writeLong);
    out.endRecord();
  }

  private static ChangeFeeds readFeeds(MetadataInput in) throws IOException {
    long fence = in.readLong();
    return new ChangeFeeds(
        in.readMap(MetadataInput::readUuid, MetadataCodec::readFeed),
        fence,
        in.readMap(MetadataInput::readText, MetadataInput::readInt),
        in.beginSection(PAST_RINGS)
            ? new PastRings(in.readLong(), in.readList(MetadataCodec::readRingChange))
            : PastRings.NONE);
  }

  private static ChangeFeeds.Feed readFeed(MetadataInput in) throws IOException {
    return in.endRecord(
        new ChangeFeeds.Feed(
            in.readLong(), in.readMap(MetadataInput::readText, MetadataInput::readLong)));
  }

  private static void writeSetting(MetadataOutput out, ClusterSettings.Value value)
      throws IOException {
    out.writeUTF(value.text());
    out.writeLong(value.epoch());
  }

  private static ClusterSettings.Value readSetting(MetadataInput in) throws IOException {
    return new ClusterSettings.Value(in.readText(), in.readLong());
  }

  /**
   * Writes state of tables that is not in their keyspaces, because a backup must not take it to
   * another cluster.
   */
  private static void writeByTable(
      MetadataOutput out,
      int tag,
      ClusterMetadata metadata,
      Function<KeyspaceMetadata, Map<UUID, Long>> state)
      throws IOException {
    SortedMap<UUID, Long> all = new TreeMap<>();
    metadata.keyspaces().forEach(keyspace -> all.putAll(state.apply(keyspace)));
    if (!all.isEmpty()) {
      out.beginSection(tag);
      out.writeMap(all, MetadataOutput::writeUuid, MetadataOutput::writeLong);
    }
  }

  /**
   * @throws IllegalArgumentException when the bytes are not a snapshot that this release can read
   */
  public static ClusterMetadata decode(byte[] bytes) {
    return read(bytes, MetadataCodec::readSnapshot);
  }

  private static ClusterMetadata readSnapshot(MetadataInput in) throws IOException {
    ClusterMetadata.Draft draft = new ClusterMetadata.Draft();
    long epoch = in.readLong();
    draft.schemaEpoch = in.readLong();
    long ownershipEpoch = in.readLong();
    draft.keyspaces = readKeyspaces(in);
    SortedMap<UUID, NodeInfo> nodes = new TreeMap<>();
    in.readSection(NODES, MetadataCodec::readNode).forEach(node -> nodes.put(node.hostId(), node));
    SortedSet<UUID> removed = new TreeSet<>(in.readSection(REMOVED, MetadataInput::readUuid));
    List<Transition> transitions = in.readSection(TRANSITIONS, MetadataCodec::readTransition);
    draft.version = VersionCodec.decode(in.readSection(CLUSTER_VERSION, MetadataInput::readText));
    if (in.beginSection(TRUNCATIONS)) {
      Map<UUID, Long> all = in.readMap(MetadataInput::readUuid, MetadataInput::readLong);
      draft.keyspaces.replaceAll(
          (_, keyspace) -> keyspace.withTruncations(ofTables(keyspace, all)));
    }
    draft.repairRounds = in.beginSection(ROUNDS) ? RoundsCodec.read(in) : RepairRounds.NONE;
    draft.roles = in.beginSection(ROLES) ? RolesCodec.read(in) : Roles.NONE;
    if (in.beginSection(LIFETIME_LIMITS)) {
      in.readMap(MetadataInput::readUuid, MetadataInput::readLong);
      // Without them, the bytes differ from those of 0.4.0.
      draft.version = ClusterVersion.UNSUPPORTED;
    }
    SortedMap<UUID, Newcomer> newcomers = new TreeMap<>();
    in.readSection(NEWCOMERS, MetadataCodec::readNewcomer)
        .forEach(newcomer -> newcomers.put(newcomer.hostId(), newcomer));
    MissedRanges missed = new MissedRanges(in.readSection(MISSED, MetadataCodec::readMissed));
    draft.topology = new Topology(nodes, transitions, newcomers, missed, ownershipEpoch, removed);
    draft.settings =
        in.beginSection(SETTINGS)
            ? new ClusterSettings(in.readMap(MetadataInput::readText, MetadataCodec::readSetting))
            : ClusterSettings.NONE;
    draft.backups = in.beginSection(BACKUPS) ? BackupCodec.read(in) : BackupState.NONE;
    draft.transactions =
        in.beginSection(TRANSACTIONS) ? TransactionStateCodec.read(in) : TransactionState.NONE;
    draft.restore = in.beginSection(RESTORE) ? RestoreCodec.read(in) : null;
    draft.feeds = in.beginSection(FEEDS) ? readFeeds(in) : ChangeFeeds.NONE;
    draft.clusterId = in.beginSection(CLUSTER_ID) ? in.readUuid() : null;
    return in.endRecord(draft.build(epoch));
  }

  private static SortedMap<UUID, Long> ofTables(KeyspaceMetadata keyspace, Map<UUID, Long> all) {
    SortedMap<UUID, Long> own = new TreeMap<>();
    for (TableMetadata table : keyspace.tables().values()) {
      Long value = all.get(table.id());
      if (value != null) {
        own.put(table.id(), value);
      }
    }
    return own;
  }

  /** Encodes keyspaces with their types and tables, for a backup. */
  public static byte[] encodeSchema(Collection<KeyspaceMetadata> keyspaces) {
    return write(
        keyspaces,
        (out, all) -> {
          out.writeSection(KEYSPACES, all, SchemaCodec::writeKeyspace);
          out.endRecord();
        });
  }

  /**
   * @throws IllegalArgumentException when the bytes are not a schema that this release can read
   */
  public static Collection<KeyspaceMetadata> decodeSchema(byte[] bytes) {
    return read(bytes, in -> in.endRecord(readKeyspaces(in), "the schema").values());
  }

  private static SortedMap<String, KeyspaceMetadata> readKeyspaces(MetadataInput in)
      throws IOException {
    SortedMap<String, KeyspaceMetadata> keyspaces = new TreeMap<>();
    in.readSection(KEYSPACES, SchemaCodec::readKeyspace)
        .forEach(keyspace -> keyspaces.put(keyspace.name(), keyspace));
    return keyspaces;
  }

  private static void writeTransition(MetadataOutput out, Transition transition)
      throws IOException {
    out.writeLong(transition.number());
    out.writeEnum(transition.kind());
    out.writeEnum(transition.step());
    out.writeUuids(transition.awaited());
    out.writeUuids(transition.receivers());
    out.writeUuids(transition.absent());
    out.writeUuids(transition.dead());
    out.writeList(transition.nodes(), MetadataCodec::writeNode);
    if (transition.alteration() != null) {
      out.beginSection(ALTERATION);
      out.writeUTF(transition.alteration().keyspace());
      SchemaCodec.writeReplication(out, transition.alteration().before());
    }
    out.endRecord();
  }

  private static Transition readTransition(MetadataInput in) throws IOException {
    long number = in.readLong();
    Transition.Kind kind = in.readEnum(Transition.Kind.values());
    Transition.Step step = in.readEnum(Transition.Step.values());
    SortedSet<UUID> awaited = in.readUuids();
    SortedSet<UUID> receivers = in.readUuids();
    SortedSet<UUID> absent = in.readUuids();
    SortedSet<UUID> dead = in.readUuids();
    List<NodeInfo> nodes = in.readList(MetadataCodec::readNode);
    Transition.Alteration alteration =
        in.beginSection(ALTERATION)
            ? new Transition.Alteration(in.readText(), SchemaCodec.readReplication(in))
            : null;
    return in.endRecord(
        new Transition(number, kind, nodes, dead, alteration, step, awaited, receivers, absent));
  }

  private static void writeNewcomer(MetadataOutput out, Newcomer newcomer) throws IOException {
    writeNode(out, newcomer.node());
    out.writeBoolean(newcomer.acceptsLoss());
    if (newcomer.replaced() != null) {
      out.beginSection(REPLACED);
      out.writeUuid(newcomer.replaced());
    }
    out.endRecord();
  }

  private static Newcomer readNewcomer(MetadataInput in) throws IOException {
    NodeInfo node = readNode(in);
    boolean acceptsLoss = in.readBoolean();
    UUID replaced = in.beginSection(REPLACED) ? in.readUuid() : null;
    return in.endRecord(new Newcomer(node, replaced, acceptsLoss));
  }

  private static void writeMissed(MetadataOutput out, MissedRanges.Missed missed)
      throws IOException {
    out.writeUuid(missed.hostId());
    out.writeUTF(missed.keyspace());
    out.writeLong(missed.tokens().first());
    out.writeLong(missed.tokens().last());
    out.writeBoolean(missed.isGained());
  }

  private static MissedRanges.Missed readMissed(MetadataInput in) throws IOException {
    return new MissedRanges.Missed(
        in.readUuid(),
        in.readText(),
        new TokenRange(in.readLong(), in.readLong()),
        in.readBoolean());
  }

  private static void writeNode(MetadataOutput out, NodeInfo node) throws IOException {
    out.writeUuid(node.hostId());
    for (Endpoint endpoint : List.of(node.internode(), node.nativeTransport())) {
      out.writeUTF(endpoint.host());
      out.writeInt(endpoint.port());
    }
    out.writeUTF(node.datacenter());
    out.writeUTF(node.rack());
    out.writeUTF(node.releaseVersion());
    out.writeList(node.tokens(), MetadataOutput::writeLong);
    out.writeTexts(VersionCodec.encode(node.clusterVersion()));
    if (!node.name().isEmpty()) {
      out.beginSection(NAME);
      out.writeUTF(node.name());
    }
    if (!node.raftName().equals(node.internode().toString())) {
      out.beginSection(RAFT_NAME);
      out.writeUTF(node.raftName());
    }
    out.endRecord();
  }

  private static NodeInfo readNode(MetadataInput in) throws IOException {
    UUID hostId = in.readUuid();
    Endpoint internode = new Endpoint(in.readText(), in.readInt());
    return in.endRecord(
        new NodeInfo(
            hostId,
            internode,
            new Endpoint(in.readText(), in.readInt()),
            in.readText(),
            in.readText(),
            in.readText(),
            in.readList(MetadataInput::readLong),
            VersionCodec.decode(in.readTexts()),
            in.beginSection(NAME) ? in.readText() : "",
            in.beginSection(RAFT_NAME) ? in.readText() : internode.toString()));
  }

  private static <T> byte[] write(T value, MetadataOutput.Writer<T> writer) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.write(VERSION);
    try {
      writer.write(new MetadataOutput(bytes), value);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot encode the metadata: a text may be too long", e);
    }
    return bytes.toByteArray();
  }

  private static <T> T read(byte[] bytes, MetadataInput.Reader<T> reader) {
    MetadataInput in = new MetadataInput(bytes);
    try {
      int version = in.readByte();
      if (version != VERSION) {
        throw MetadataInput.unknown("version " + version);
      }
      T value = reader.read(in);
      if (in.available() > 0) {
        throw new IOException(in.available() + " unexpected bytes at the end");
      }
      return value;
    } catch (EOFException e) {
      throw new IllegalArgumentException("cannot decode metadata: the bytes end too early", e);
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot decode metadata: " + e.getMessage(), e);
    }
  }
}
