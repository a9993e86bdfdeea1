package io.quorate.metadata.log;

import io.quorate.environment.Endpoint;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.MetadataChange.BackupChange;
import io.quorate.metadata.MetadataChange.RestoreChange;
import io.quorate.metadata.MetadataChange.TransactionChange;
import io.quorate.metadata.backup.BackupRequest;
import io.quorate.metadata.backup.BackupSchedule;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.backup.Restore;
import io.quorate.metadata.backup.RestoreRequest;
import io.quorate.metadata.backup.RestoreRequest.PresentRows;
import io.quorate.metadata.backup.RestoreRequest.Wish;
import io.quorate.metadata.backup.RestoreScope;
import io.quorate.metadata.backup.RunningBackup;
import io.quorate.metadata.repair.RepairRound;
import io.quorate.metadata.ring.JoiningNode;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.ring.Transition;
import io.quorate.metadata.ring.Transition.Kind;
import io.quorate.metadata.roles.Cidr;
import io.quorate.metadata.roles.Permission;
import io.quorate.metadata.roles.Requester;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.RoleLimits;
import io.quorate.metadata.schema.Annotations;
import io.quorate.metadata.schema.ColumnConstraint;
import io.quorate.metadata.schema.ColumnMask;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.IndexMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Regexp;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.metadata.schema.TableOptions;
import io.quorate.metadata.schema.ViewMetadata;
import io.quorate.metadata.settings.ClusterSettings;
import io.quorate.metadata.transactions.TransactionPause;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.sstable.commitlog.SyncMode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Proposes changes of every kind. Most of them fit the present metadata, and some come late. */
final class RandomProposals {
  private static final List<String> KEYSPACES = List.of("a", "b", "c");
  private static final List<String> NAMES = List.of("t", "u", "v");
  private static final List<String> DATACENTERS = List.of("near", "near", "near", "far");

  private final Random random;
  private final List<ClusterMetadata> recent = new ArrayList<>();
  private ClusterMetadata metadata = ClusterMetadata.EMPTY;
  private int version;
  private long seconds = 1_800_000_000;

  RandomProposals(long seed) {
    this.random = new Random(seed);
  }

  /**
   * @param build the cluster version with which nodes start
   */
  MetadataChange next(ClusterMetadata now, int build) {
    recent.add(now);
    if (recent.size() > 12) {
      recent.removeFirst();
    }
    version = build;
    if (now.topology().nodes().values().stream().allMatch(node -> node.clusterVersion() < build)
        && now.epoch() > 0) {
      metadata = now;
      NodeInfo first = one(now.nodes());
      return new MetadataChange.RegisterNode(started(first, first.internode()));
    }
    metadata = rarely() ? one(recent) : now;
    seconds += random.nextInt(20_000) - (rarely() ? 150_000 : 0);
    if (metadata.nodes().size() < 3 && !metadata.hasTables()) {
      return new MetadataChange.RegisterNode(newNode());
    }
    while (true) {
      try {
        return any();
      } catch (NothingToChoose _) {
        // the metadata have nothing to which that kind of change applies
      }
    }
  }

  private static final class NothingToChoose extends RuntimeException {
    private static final long serialVersionUID = 1;

    NothingToChoose() {
      super(null, null, false, false);
    }
  }

  private MetadataChange any() {
    return switch (random.nextInt(24)) {
      case 0, 1, 2 -> rarely() ? MetadataChange.requested(requester(), ofSchema()) : ofSchema();
      case 3 -> ofRoles();
      case 4, 5 -> ofNodes();
      case 6, 7, 8, 9, 10, 11, 12 -> step(one(metadata.transitions()));
      case 13, 14, 15 -> ofRounds(metadata.repairRounds().newest());
      case 16, 17, 18 -> ofBackups(metadata.backups());
      case 19, 20, 21 -> ofPauses();
      default -> ofRestore(metadata.restore());
    };
  }

  /** Returns the command with which a release before 0.4.0 raised the lifetime limit of a table. */
  byte[] raiseOfLifetime(ClusterMetadata now) {
    UUID table = now.lifetimeLimits().isEmpty() ? id() : one(now.lifetimeLimits().keySet());
    return ByteBuffer.allocate(27)
        .put(new byte[] {1, 24})
        .putLong(table.getMostSignificantBits())
        .putLong(table.getLeastSignificantBits())
        .putLong(1L << random.nextInt(36))
        .array();
  }

  // ---- choices ----

  /** Earlier releases can read some changes that they never propose. */
  private boolean isSince040() {
    return metadata.version() >= 400;
  }

  private boolean rarely() {
    return random.nextInt(10) == 0;
  }

  private <T> T one(Collection<T> all) {
    if (all.isEmpty()) {
      throw new NothingToChoose();
    }
    return List.copyOf(all).get(random.nextInt(all.size()));
  }

  private <T> T one(T[] all) {
    return all[random.nextInt(all.length)];
  }

  /** The numbers are small, so that a stored log compresses well. */
  private UUID id() {
    return new UUID(0, random.nextInt(1 << 24));
  }

  private UUID host() {
    return one(metadata.members()).hostId();
  }

  private SortedSet<UUID> fewHosts() {
    SortedSet<UUID> hosts = new TreeSet<>();
    while (random.nextInt(4) == 0) {
      hosts.add(host());
    }
    return hosts;
  }

  private KeyspaceMetadata keyspace() {
    return one(metadata.keyspaces());
  }

  private TableMetadata table() {
    return one(keyspace().tables().values());
  }

  // ---- schema and roles ----

  private MetadataChange ofSchema() {
    return switch (random.nextInt(20)) {
      case 0, 1 ->
          new MetadataChange.CreateKeyspace(
              new KeyspaceMetadata(one(KEYSPACES), replication(), !rarely()), rarely());
      case 2, 3, 4 -> alter(keyspace());
      case 5 -> rarely() ? new MetadataChange.DropKeyspace(one(KEYSPACES), rarely()) : annotate();
      case 6, 7, 8, 9 -> MetadataChange.by(rarely() ? one(NAMES) : "", create(keyspace()));
      case 10, 11, 12, 13 -> alter(table());
      case 14 -> new MetadataChange.DropTable(one(KEYSPACES), one(NAMES), rarely());
      case 15 -> new MetadataChange.TruncateTable(table().id());
      case 16 -> new MetadataChange.ExpectImport(new TreeSet<>(Set.of(table().id())));
      case 17 ->
          new MetadataChange.CreateType(
              new UserType(
                  one(KEYSPACES), one(NAMES), List.of("f"), List.of(type(keyspace())), false),
              rarely());
      case 18 -> withField(one(keyspace().types().values()));
      default -> new MetadataChange.DropType(one(KEYSPACES), one(NAMES), rarely());
    };
  }

  private Replication replication() {
    SortedMap<String, Integer> factors = new TreeMap<>();
    factors.put(one(DATACENTERS), 1 + random.nextInt(3));
    factors.put(one(DATACENTERS), 1 + random.nextInt(3));
    return random.nextBoolean()
        ? new Replication.Simple(1 + random.nextInt(3))
        : new Replication.NetworkTopology(factors);
  }

  private MetadataChange alter(KeyspaceMetadata keyspace) {
    Transition running = metadata.topology().alterationOf(keyspace.name());
    Replication usual =
        running == null
            ? keyspace.replication()
            : Objects.requireNonNull(running.alteration()).before();
    return new MetadataChange.AlterKeyspace(
        keyspace.name(),
        random.nextInt(4) == 0 ? usual : rarely() ? keyspace.replication() : replication(),
        !rarely(),
        one(SyncMode.values()),
        rarely() ? keyspace.onlyOptions() : null,
        fewHosts());
  }

  private MetadataChange annotate() {
    Annotations.Key key =
        new Annotations.Key(
            one(Annotations.Kind.values()), Annotations.Target.TABLE, one(NAMES), "");
    return new MetadataChange.Annotate(
        one(KEYSPACES), new Annotations(new TreeMap<>(Map.of(key, one(NAMES)))));
  }

  private CqlType type(KeyspaceMetadata keyspace) {
    return switch (random.nextInt(8)) {
      case 0 -> new CqlType.ListType(type(keyspace).freeze(), rarely());
      case 1 -> new CqlType.MapType(Scalar.TEXT, new CqlType.SetType(Scalar.INT, true), rarely());
      case 2 -> new CqlType.TupleType(List.of(Scalar.INT, new CqlType.VectorType(Scalar.FLOAT, 2)));
      case 3, 4 -> one(keyspace.types().values()).freeze();
      default -> Scalar.TEXT;
    };
  }

  private MetadataChange withField(UserType type) {
    List<String> names = new ArrayList<>(type.fieldNames());
    List<CqlType> types = new ArrayList<>(type.fieldTypes());
    names.add("f" + names.size());
    types.add(Scalar.INT);
    return new MetadataChange.AlterType(
        type, new UserType(type.keyspace(), type.name(), names, types, false));
  }

  private MetadataChange create(KeyspaceMetadata keyspace) {
    List<ColumnMetadata> columns =
        List.of(
            new ColumnMetadata("k", Scalar.INT, ColumnMetadata.Kind.PARTITION_KEY, 0, false, 0),
            new ColumnMetadata("v", Scalar.TEXT, ColumnMetadata.Kind.REGULAR, -1, false, 1),
            new ColumnMetadata("w", type(keyspace), ColumnMetadata.Kind.REGULAR, -1, false, 2));
    return new MetadataChange.CreateTable(
        new TableMetadata(id(), keyspace.name(), one(NAMES), columns, List.of(), 3, options()),
        rarely());
  }

  private TableOptions options() {
    return TableOptions.DEFAULT.with(draft -> {
      draft.cdc = random.nextInt(3) == 0;
      draft.defaultTimeToLiveSeconds = random.nextBoolean() ? 0 : random.nextInt(1_000);
      draft.namesDefaultGrace = rarely();
      if (rarely()) {
        draft.compaction =
            Map.of(
                "class",
                "TimeWindowCompactionStrategy",
                "only_purge_repaired_tombstones",
                "" + !rarely());
      }
    });
  }

  private MetadataChange alter(TableMetadata table) {
    ColumnMetadata last = table.columns().getLast();
    ColumnMask mask =
        new ColumnMask(
            "mask_inner",
            List.of(ColumnMask.Argument.of(null), ColumnMask.Argument.of(new byte[4])));
    List<ColumnConstraint> checks =
        List.of(
            new ColumnConstraint.NotNull(),
            new ColumnConstraint.ValidJson(),
            new ColumnConstraint.Matched(new Regexp("a+"), true),
            new ColumnConstraint.Compared(ColumnConstraint.Measure.LENGTH, "<", "9", "00000009"));
    ViewMetadata view =
        new ViewMetadata(
            id(),
            one(List.of("t", "x", "y")),
            List.of(1),
            List.of(0),
            List.of(),
            List.of(0, 1),
            List.of(),
            TableOptions.DEFAULT);
    IndexMetadata index =
        new IndexMetadata(one(NAMES), 1, IndexMetadata.Target.SIMPLE, "sai", Map.of());
    UnaryOperator<ColumnMetadata> guarded =
        it -> it.id() != 1 ? it : rarely() ? it.withConstraints(checks) : it.withMask(mask);
    TableMetadata after =
        switch (random.nextInt(6)) {
          case 0 ->
              table.withColumn(
                  "x" + table.nextColumnId(), type(keyspace()), ColumnMetadata.Kind.REGULAR);
          case 1 -> last.id() > 1 ? table.withoutColumn(last, seconds) : table;
          case 2 -> table.withIndexes(table.indexes().isEmpty() ? List.of(index) : List.of());
          case 3 -> table.withViews(table.views().isEmpty() ? List.of(view) : List.of());
          case 4 -> table.withColumns(table.columns().stream().map(guarded).toList());
          default -> table.withOptions(options());
        };
    return new MetadataChange.AlterTable(table, after);
  }

  private Requester requester() {
    Role role = one(metadata.roles().all());
    return new Requester(
        role.name(),
        role.loginDigest(),
        List.of(new Requester.Need(Permission.ALTER, Resource.keyspace(one(KEYSPACES)))));
  }

  private MetadataChange ofRoles() {
    if (random.nextBoolean()) {
      return new MetadataChange.ChangeSetting(
          isSince040() && rarely() ? ClusterSettings.INIT_SCRIPTS : one(NAMES),
          rarely() ? null : "0 " + one(NAMES));
    }
    String name = one(NAMES);
    Role role =
        Objects.requireNonNullElse(metadata.roles().named(name), Role.named(id(), name))
            .withStatus(true, random.nextBoolean())
            .withMembership(one(NAMES), rarely())
            .with(new RoleLimits(List.of(), List.of(Cidr.parse("10.0.0.0/8")), 1, 2, 3, rarely()))
            .withPermissionsOn(
                Resource.table(one(KEYSPACES), one(List.of("t", "x"))),
                Set.of(Permission.SELECT, Permission.ALTER));
    return new MetadataChange.ChangeRoles(
        metadata.epoch(), List.of(role), new TreeSet<>(rarely() ? Set.of(one(NAMES)) : Set.of()));
  }

  // ---- nodes and rounds ----

  private List<Long> tokens() {
    return List.of((long) random.nextInt(1 << 12) << 52, (long) random.nextInt(1 << 12) << 52);
  }

  private NodeInfo newNode() {
    Endpoint address = new Endpoint("n" + random.nextInt(40), 7000);
    return started(
        new NodeInfo(id(), address, address, one(DATACENTERS), one(NAMES), "", tokens()), address);
  }

  /** From 0.4.0 on, a node keeps its name in the ring when it moves. */
  private NodeInfo started(NodeInfo node, Endpoint address) {
    return new NodeInfo(
        node.hostId(),
        address,
        address,
        node.datacenter(),
        node.rack(),
        "" + version,
        node.tokens(),
        version,
        node.name(),
        isSince040() ? node.raftName() : address.toString());
  }

  private MetadataChange ofNodes() {
    NodeInfo node = one(metadata.members());
    for (NodeInfo old : metadata.topology().nodes().values()) {
      if (old.clusterVersion() < version && random.nextBoolean()) {
        return new MetadataChange.RegisterNode(started(old, old.internode()));
      }
    }
    return switch (random.nextInt(metadata.nodes().size() > 5 ? 14 : 11)) {
      case 0 ->
          rarely()
              ? new MetadataChange.DropJoiningNode(host())
              : new MetadataChange.RaiseVersion(version);
      case 1 ->
          new MetadataChange.RegisterNode(
              rarely() ? newNode().movedTo("", List.of()) : started(node, newNode().internode()));
      case 2, 3 ->
          new MetadataChange.AddJoiningNode(
              new JoiningNode(newNode(), null, false), metadata.members().size());
      case 4 ->
          new MetadataChange.AddJoiningNode(
              new JoiningNode(
                  newNode().movedTo(node.rack(), node.tokens()), node.hostId(), rarely()),
              0);
      case 5, 6 ->
          MetadataChange.BeginTransition.of(List.of(one(metadata.joiningNodes().values())));
      case 7 -> joinOfAll();
      case 8 ->
          MetadataChange.BeginTransition.of(Kind.MOVE, node.movedTo(one(NAMES), tokens()), false);
      case 9, 10 ->
          MetadataChange.BeginTransition.of(
              Kind.CATCH_UP,
              Objects.requireNonNull(metadata.member(one(metadata.missed().nodes()))),
              false);
      case 11, 12 -> MetadataChange.BeginTransition.of(Kind.LEAVE, node, random.nextBoolean());
      default ->
          MetadataChange.BeginTransition.removal(
              List.of(node), random.nextBoolean(), random.nextBoolean());
    };
  }

  private MetadataChange joinOfAll() {
    List<JoiningNode> all =
        metadata.joiningNodes().values().stream().filter(it -> it.replaced() == null).toList();
    return all.isEmpty()
        ? new MetadataChange.DropJoiningNode(host())
        : MetadataChange.BeginTransition.of(all);
  }

  private MetadataChange step(Transition it) {
    if (rarely()) {
      return random.nextInt(5) == 0
          ? new MetadataChange.CancelTransition(it.number(), random.nextBoolean())
          : new MetadataChange.LeaveOutOfTransition(it.number(), host());
    }
    return it.awaited().isEmpty()
        ? new MetadataChange.FinishStreaming(it.number(), one(it.receivers()), it.absent().size())
        : new MetadataChange.AcknowledgeStep(it.number(), it.step(), one(it.awaited()));
  }

  private MetadataChange ofRounds(RepairRound round) {
    if (rarely()) {
      return rarely()
          ? new MetadataChange.RewindRounds(round.number(), seconds - 500_000)
          : new MetadataChange.LeaveOutOfRound(
              round.number(), rarely() ? round.awaited() : fewHosts());
    }
    SortedSet<UUID> absent = fewHosts();
    absent.addAll(metadata.missed().nodes());
    return switch (round.step()) {
      case DONE -> new MetadataChange.BeginRound(round.number(), seconds, 600, absent, !rarely());
      case COMPARING -> new MetadataChange.EndComparison(round.stepEpoch(), one(round.awaited()));
      case CLOSING ->
          new MetadataChange.CloseRound(
              round.number(),
              one(round.awaited()),
              seconds,
              seconds << 20,
              fewHosts(),
              rarely(),
              new TreeMap<>(rarely() ? Map.of(table().id(), seconds) : Map.of()),
              rarely());
    };
  }

  // ---- backups, pauses and restores ----

  private MetadataChange ofBackups(BackupState state) {
    RunningBackup running = state.running();
    if (running != null && !rarely()) {
      return step(running);
    }
    long millis = 1_000 * seconds;
    boolean isScheduled = random.nextInt(5) > 0;
    BackupSchedule schedule =
        new BackupSchedule(
            rarely() ? 0 : 3_600,
            60,
            random.nextInt(3),
            random.nextInt(3),
            rarely() ? 2 : 0,
            rarely() ? 1 : 0);
    BackupRequest request =
        new BackupRequest(
            "b" + random.nextInt(99),
            rarely() ? one(KEYSPACES) : "",
            "",
            isScheduled,
            (isSince040() || !isScheduled) && random.nextInt(4) == 0);
    return switch (random.nextInt(16)) {
      case 0, 1 -> new BackupChange.Schedule(schedule, seconds, rarely() ? state.schedule() : null);
      case 2 -> new BackupChange.Delete(one(state.kept()).number(), rarely(), millis);
      case 3 -> new BackupChange.TakeLease(host(), one(state.kept()).number(), millis + 99_000_000);
      case 4 -> new BackupChange.EndLease(host());
      case 5 ->
          rarely()
              ? new BackupChange.MarkDamaged(List.of(one(state.kept()).number()))
              : new BackupChange.Swept(state.sweepEpoch());
      case 6 ->
          rarely()
              ? new BackupChange.TakeOver(state.lastNumber(), id(), seconds, state.kept())
              : new BackupChange.Drilled(millis);
      default -> new BackupChange.Begin(state.lastNumber(), request, millis, id(), fewHosts());
    };
  }

  private MetadataChange step(RunningBackup backup) {
    long number = backup.number();
    if (rarely()) {
      return switch (random.nextInt(6)) {
        case 0 -> new BackupChange.Cancel(number);
        case 1, 2 -> new BackupChange.Restart(number);
        default -> new BackupChange.LeaveOut(number, one(backup.workers()), "it is slow");
      };
    }
    return switch (backup.step()) {
      case CLAIMING -> new BackupChange.Claimed(number);
      case UPLOADING ->
          new BackupChange.Uploaded(
              number, one(backup.awaited()), new TreeSet<>(Set.of(one(NAMES))));
      case SEALING -> new BackupChange.Sealed(number, 1, 2);
    };
  }

  private MetadataChange ofPauses() {
    if (rarely()) {
      return random.nextBoolean()
          ? new TransactionChange.Admit(new TreeSet<>(Set.of(table().id())))
          : new TransactionChange.PauseForDrop(
              rarely() ? "" : one(KEYSPACES), rarely() ? one(NAMES) : "", fewHosts());
    }
    TransactionPause pause = one(metadata.transactions().pauses());
    return switch (random.nextInt(20)) {
      case 0 -> new TransactionChange.Expire(pause.number());
      case 1, 2 ->
          new TransactionChange.LeaveOut(
              pause.number(), new TreeSet<>(Set.of(one(pause.awaited()))));
      default ->
          new TransactionChange.Report(pause.number(), pause.stepEpoch(), one(pause.awaited()));
    };
  }

  private MetadataChange ofRestore(@Nullable Restore restore) {
    if (restore == null || !restore.isRunning()) {
      RestoreRequest request =
          new RestoreRequest(
              "b1",
              rarely() ? "2027-01-01T00:00:00Z" : "",
              random.nextBoolean() ? RestoreRequest.AUTO_SNAPSHOTS : "",
              rarely() ? new RestoreScope("a", "t", "b", "u") : RestoreScope.ALL,
              PresentRows.MERGE,
              rarely(),
              random.nextBoolean(),
              one(Wish.values()),
              Wish.NO,
              "",
              rarely());
      return new RestoreChange.Begin(
          restore == null ? 0 : restore.number(), request, host(), fewHosts());
    }
    long fencingEpoch = restore.fencingEpoch();
    UUID host = one(restore.awaited());
    SortedSet<UUID> hosts = new TreeSet<>(Set.of(host));
    List<Restore.Finding> findings =
        List.of(
            new Restore.Source("b1", ""),
            new Restore.Found(hosts, hosts, "now", new TreeMap<>(Map.of(host, "n")), false),
            new Restore.Plan(new TreeSet<>(Set.of("a.t", "b.t", "b.u")), true, false),
            new Restore.Losses(1, 2));
    return switch (random.nextInt(40)) {
      case 0 ->
          rarely()
              ? new RestoreChange.Cancel(restore.number(), "why")
              : new RestoreChange.Fail(fencingEpoch, host, "why");
      case 1 -> new RestoreChange.LeaveOut(fencingEpoch, host);
      case 2, 3 -> new RestoreChange.HandOver(fencingEpoch, host, host());
      case 4, 5, 6, 7 ->
          new RestoreChange.Apply(fencingEpoch, host, ofSchema(), List.of(one(NAMES)));
      default ->
          new RestoreChange.Report(fencingEpoch, host, rarely() ? null : one(findings), List.of());
    };
  }
}
