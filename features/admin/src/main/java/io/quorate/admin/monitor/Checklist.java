package io.quorate.admin.monitor;

import io.quorate.admin.api.CheckupAnswers.Checkup;
import io.quorate.admin.api.CheckupAnswers.NodeCheckup;
import io.quorate.admin.api.CheckupAnswers.NodeSizes;
import io.quorate.admin.api.OverviewAnswers.SeenProblem;
import io.quorate.admin.monitor.MachineCheck.Inspection;
import io.quorate.environment.Endpoint;
import io.quorate.environment.ProcessLimits;
import io.quorate.environment.TlsMode;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.backup.BackupState;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.metadata.roles.Roles;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.Replication;
import io.quorate.metadata.schema.ViewCost;
import io.quorate.node.config.Machine;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.TlsConfig;
import io.quorate.node.core.NodeCore;
import io.quorate.node.disk.StorageWatch;
import io.quorate.node.state.Problem;
import io.quorate.sstable.commitlog.SyncMode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The items of docs/guide/production.md that a program can check. Each node checks itself with
 * {@link #ofNode}. The contacted node adds the items of the cluster with {@link #ofCluster}. An
 * instance collects the problems of one such call.
 */
public final class Checklist {
  private static final int REPLICAS = 3;
  private static final long DRILL_DAYS = 30;

  private final List<Problem> problems = new ArrayList<>();
  private final Installation installation;

  private Checklist(Installation installation) {
    this.installation = installation;
  }

  private static Installation installation(@Nullable Inspection inspection) {
    return inspection == null ? Installation.OTHER : inspection.installation();
  }

  private void addIf(boolean isFound, String name, String what, String next) {
    if (isFound) {
      problems.add(new Problem(name, false, what, next));
    }
  }

  /**
   * Checks a node.
   *
   * @param alerts the problems that the node reports at present
   * @param inspection finds the problems of its machine; null if the node cannot check it
   */
  public static NodeCheckup ofNode(
      NodeCore node, StorageWatch watch, List<Problem> alerts, @Nullable Inspection inspection) {
    Checklist list = new Checklist(installation(inspection));
    list.problems.addAll(alerts);
    NodeConfig config = node.config();
    int peers = Math.max(0, node.metadata().members().size() - 1);
    NodeSizes sizes = list.sizes(config, peers, watch.metrics().sstables());
    if (inspection != null && sizes != null) {
      list.problems.addAll(inspection.problems(sizes.neededOpenFiles()));
    }
    list.problems.addAll(
        ofSettings(
            config, list.installation, watch.metrics().tableBytes(), watch.space().totalBytes()));
    return new NodeCheckup(
        inspection != null,
        config.seeds().stream().map(Endpoint::toString).distinct().sorted().toList(),
        list.problems.stream().map(each -> SeenProblem.of(each, null, null)).toList(),
        sizes);
  }

  /** Returns null for a node that was not configured by a file. */
  private @Nullable NodeSizes sizes(NodeConfig config, int peers, long sstables) {
    Machine machine = config.source().machine();
    if (machine == null) {
      return null;
    }
    MachineCheck check = new MachineCheck(config, machine, installation);
    ProcessLimits limits = new ProcessLimits(machine.heapBytes(), machine.cores(), config.shards());
    return new NodeSizes(
        config.internode().toString(),
        machine.cores(),
        machine.memoryBytes(),
        machine.diskBytes(),
        config.shards(),
        config.compaction().threads(),
        limits.poolThreads(),
        machine.heapBytes(),
        Machine.leastHeapBytes(config.shards()),
        config.storage().memtableBytes(),
        config.requestLimits().memoryBytes(),
        config.storage().blockCacheBytes(),
        check.neededMemoryBytes(),
        config.commitLog().totalBytes(),
        config.hints().maxBytes(),
        config.requestLimits().maxConnections(),
        check.neededFiles(peers, sstables));
  }

  /**
   * Checks the configuration of a node and the size of its disk.
   *
   * @param diskBytes 0 if it is unknown
   */
  static List<Problem> ofSettings(
      NodeConfig config, Installation installation, long tableBytes, long diskBytes) {
    Checklist list = new Checklist(installation);
    list.checkSecurity(config);
    list.checkStorage(config, tableBytes, diskBytes);
    return list.problems;
  }

  private void checkSecurity(NodeConfig config) {
    TlsConfig tls = config.security().tls();
    addIf(
        config.security().access().allowsAnonymous(),
        "logins",
        "clients may do everything without a login",
        "Create roles, set "
            + installation.setting("allow_anonymous", "false")
            + " (guide: secure.md).");
    checkTls("client_tls", tls.clients(), "clients");
    checkTls("admin_tls", tls.admin(), "administrators");
    if (!config.isAlone()) {
      checkTls("internode_tls", tls.internode(), "other nodes");
    }
  }

  private void checkTls(String key, TlsMode mode, String peers) {
    addIf(
        mode != TlsMode.REQUIRED,
        key.replace('_', '-'),
        peers + " can connect without TLS",
        "Set " + installation.setting(key, "required") + " (guide: tls.md).");
  }

  private void checkStorage(NodeConfig config, long tableBytes, long diskBytes) {
    addIf(
        config.commitLog().sync() == SyncMode.PERIODIC,
        "commitlog-sync",
        "writes are acknowledged before they are on disk, so a power loss can take them",
        "Set " + installation.setting("commitlog_sync", "group") + ".");
    addIf(
        !config.compaction().isAutomatic(),
        "compaction",
        "compaction is paused, so reads become slower and no space is freed",
        "Run 'nodetool settings set auto_compaction true', and remove "
            + installation.key("auto_compaction")
            + " from the configuration of the node.");
    addIf(
        diskBytes > 0 && tableBytes > diskBytes * 0.85,
        "disk-size",
        "the SSTables fill more than 85 % of the disk, and compaction needs free space",
        "Use larger disks, or add nodes.");
  }

  /**
   * Checks the cluster, and adds the answers of its nodes.
   *
   * @param inspection of the contacted node, whose installation stands for that of the others
   */
  public static Checkup ofCluster(
      ClusterMetadata metadata,
      CollectedAnswers<NodeCheckup> heard,
      long nowMillis,
      @Nullable Inspection inspection) {
    Map<Problem, List<String>> hosts = new LinkedHashMap<>();
    List<NodeCheckup> answers = new ArrayList<>();
    for (NodeInfo member : metadata.members()) {
      NodeCheckup answer = heard.answers().get(member.hostId());
      List<Problem> found =
          answer == null
              ? List.of(unanswered(heard.refusals().get(member.hostId())))
              : answer.problems().stream().map(Checklist::problem).toList();
      for (Problem each : found) {
        hosts.computeIfAbsent(each, _ -> new ArrayList<>()).add(member.internode().toString());
      }
      if (answer != null) {
        answers.add(answer);
      }
    }
    Checklist list = new Checklist(installation(inspection));
    list.checkTopology(metadata.members());
    list.checkSeeds(answers, metadata.members().size());
    list.checkKeyspaces(metadata);
    list.checkViews(metadata);
    list.checkRoles(metadata);
    list.checkBackups(metadata.backups(), nowMillis);
    list.problems.forEach(each -> hosts.put(each, List.of()));
    return new Checkup(
        metadata.members().size(),
        answers.size(),
        (int) answers.stream().filter(NodeCheckup::checkedMachine).count(),
        hosts.keySet().stream()
            .sorted(Comparator.comparing(Problem::isCritical).reversed())
            .map(each -> SeenProblem.of(each, hosts.get(each), null))
            .toList(),
        answers.stream().flatMap(answer -> Stream.ofNullable(answer.sizes())).toList());
  }

  private static Problem problem(SeenProblem seen) {
    boolean isCritical = seen.severity().equals(Problem.severity(true));
    return new Problem(seen.problem(), isCritical, seen.what(), seen.next());
  }

  private static Problem unanswered(@Nullable String refusal) {
    return new Problem(
        "not-checked",
        false,
        "the node was not checked: "
            + Objects.requireNonNullElse(refusal, "it did not answer in time"),
        "Start the node if it is down, or upgrade it if it is older. Then check again.");
  }

  /** Returns the number of nodes with rows in each rack of each data centre. */
  private static Map<String, Map<String, Integer>> racks(Collection<NodeInfo> members) {
    Map<String, Map<String, Integer>> racks = new TreeMap<>();
    for (NodeInfo member : members) {
      if (!member.isWitness()) {
        racks
            .computeIfAbsent(member.datacenter(), _ -> new TreeMap<>())
            .merge(member.rack(), 1, Integer::sum);
      }
    }
    return racks;
  }

  private void checkTopology(Collection<NodeInfo> members) {
    racks(members).forEach(this::checkRacks);
    addIf(
        members.stream().map(NodeInfo::datacenter).distinct().count() == 2,
        "witness",
        "the cluster is in two data centres, so the loss of one can stop all schema changes",
        "Add a node in a third place, with the %s 'witness' and its own %s."
            .formatted(installation.key("role"), installation.key("datacenter")));
  }

  private void checkRacks(String datacenter, Map<String, Integer> sizes) {
    int nodes = sizes.values().stream().mapToInt(Integer::intValue).sum();
    addIf(
        nodes < REPLICAS,
        "nodes",
        datacenter + " has fewer than three nodes, so QUORUM there fails if one is down",
        "Add nodes (guide: nodes.md).");
    addIf(
        nodes >= REPLICAS && (sizes.size() < REPLICAS || Set.copyOf(sizes.values()).size() > 1),
        "racks",
        "the nodes of "
            + datacenter
            + " are not in three or more racks of the same size: "
            + SomeNames.of(
                sizes.keySet().stream().map(rack -> sizes.get(rack) + " in " + rack).toList()),
        "Add nodes to the smaller racks, or run 'nodetool -h ADDRESS cluster commit move --rack RACK'.");
  }

  private void checkSeeds(List<NodeCheckup> answers, int nodes) {
    Set<List<String>> lists = answers.stream().map(NodeCheckup::seeds).collect(Collectors.toSet());
    addIf(
        nodes >= REPLICAS
            && (lists.size() > 1 || lists.stream().anyMatch(seeds -> seeds.size() < REPLICAS)),
        "seeds",
        lists.size() > 1 ? "the nodes have different seeds" : "there are fewer than three seeds",
        "Name the same three nodes, one in each rack, in '"
            + installation.key("seeds")
            + "' of each node.");
  }

  private void checkKeyspaces(ClusterMetadata metadata) {
    Set<String> datacenters = racks(metadata.members()).keySet();
    addKeyspaces(
        metadata,
        keyspace -> keyspace.replication() instanceof Replication.Simple,
        "replication-strategy",
        "SimpleStrategy ignores racks and data centres",
        "Change it to NetworkTopologyStrategy with ALTER KEYSPACE.");
    addKeyspaces(
        metadata,
        keyspace -> hasFewReplicas(keyspace.replication(), datacenters),
        "replication-factor",
        "with fewer than three replicas in a data centre, QUORUM there fails if a node is down",
        "Raise the replication factor to 3 with ALTER KEYSPACE.");
    addKeyspaces(
        metadata,
        keyspace -> !keyspace.durableWrites() || keyspace.commitLogSync() == SyncMode.PERIODIC,
        "durable-writes",
        "a crash or a power loss can take acknowledged writes",
        "Run ALTER KEYSPACE with durable_writes = true AND commitlog_sync = 'group'.");
  }

  /** A keyspace may leave out a whole data centre on purpose. */
  private static boolean hasFewReplicas(Replication replication, Set<String> datacenters) {
    return switch (replication) {
      case Replication.Simple simple -> simple.factor() < REPLICAS;
      case Replication.NetworkTopology topology ->
          datacenters.stream()
                  .map(name -> topology.factors().getOrDefault(name, 0))
                  .filter(factor -> factor > 0)
                  .min(Comparator.naturalOrder())
                  .orElse(0)
              < REPLICAS;
      case Replication.Local _ -> false;
    };
  }

  private void addKeyspaces(
      ClusterMetadata metadata,
      Predicate<KeyspaceMetadata> isFound,
      String name,
      String what,
      String next) {
    List<String> names =
        metadata.keyspaces().stream().filter(isFound).map(KeyspaceMetadata::name).toList();
    String subject = names.size() == 1 ? "keyspace " : "keyspaces ";
    addIf(!names.isEmpty(), name, subject + SomeNames.of(names) + ": " + what, next);
  }

  private void checkViews(ClusterMetadata metadata) {
    List<String> names =
        metadata.keyspaces().stream()
            .flatMap(keyspace -> keyspace.tables().values().stream())
            .flatMap(table -> table.views().stream())
            .filter(metadata.placement()::isCostly)
            .map(String::valueOf)
            .toList();
    addIf(
        !names.isEmpty(),
        "view-reads",
        SomeNames.of(names) + ": " + ViewCost.WARNING,
        ViewCost.REMEDY);
  }

  private void checkRoles(ClusterMetadata metadata) {
    Roles roles = metadata.roles();
    addIf(
        !metadata.keyspaces().isEmpty()
            && !roles.all().isEmpty()
            && roles.all().stream().allMatch(role -> !role.canLogin() || roles.isSuperuser(role)),
        "roles",
        "only superusers can log in, so applications may do everything",
        "Give each application a role of its own (guide: secure.md).");
  }

  private void checkBackups(BackupState backups, long nowMillis) {
    addIf(
        !backups.schedule().isOn(),
        "backup-schedule",
        "no backups are scheduled",
        "Run 'nodetool backup schedule --every 1h --keep 24 --keep-days 30'.");
    addIf(
        backups.newestWhole() == null,
        "backup",
        "there is no complete backup of all keyspaces",
        "Run 'nodetool backup', or wait for the one that 'nodetool backup status' shows.");
    addIf(
        nowMillis - backups.drilledMillis() > TimeUnit.DAYS.toMillis(DRILL_DAYS),
        "restore-drill",
        "no restore drill has succeeded in the last " + DRILL_DAYS + " days",
        installation == Installation.PACKAGE
            ? "Run 'systemctl enable --now quorate-drill' on one server, or 'quorate drill restore'."
            : "Run 'quorate drill restore' (guide: backup.md).");
  }
}
