package io.quorate.lab;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.quorate.coordinator.internode.Internode;
import io.quorate.lab.circle.Egg;
import io.quorate.sstable.StorageEngine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, a module or package uses another one that it must not use, or the server uses
 * clocks, threads or files that the simulator does not control.
 */
@Tag("ci")
class ArchitectureTest {
  /** The modules that each module may use. */
  private static final Map<String, Set<String>> MAY_KNOW =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("environment", Set.of()),
              Map.entry("protocol", Set.of()),
              Map.entry("sstable", Set.of("environment")),
              Map.entry("gossip", Set.of("environment")),
              Map.entry("raft", Set.of("environment")),
              Map.entry("hintedhandoff", Set.of("environment")),
              Map.entry("metadata", Set.of("environment", "protocol", "sstable")),
              Map.entry("coordinator", Set.of("environment", "protocol", "sstable", "metadata")),
              Map.entry(
                  "cql", Set.of("coordinator", "metadata", "protocol", "environment", "sstable")),
              Map.entry("client", Set.of("protocol")),
              Map.entry("kafka", Set.of("protocol", "client")),
              Map.entry("migrate", Set.of("protocol", "client")),
              Map.entry("node", belowNodeAnd()),
              Map.entry("admin", belowNodeAnd("node")),
              Map.entry("paxos", belowNodeAnd("node", "admin")),
              Map.entry("feed", belowNodeAnd("node", "admin")),
              Map.entry("backup", belowNodeAnd("node", "admin", "paxos", "feed")),
              Map.entry("all", belowNodeAnd("node", "admin", "paxos", "feed", "backup")),
              Map.entry(
                  "simulation", belowNodeAnd("node", "admin", "paxos", "feed", "backup", "all"))));

  /**
   * The packages of the storage engine, from the lowest to the highest. Each may use only the ones
   * before it.
   */
  private static final List<String> STORAGE_PACKAGES =
      List.of(
          "io.quorate.sstable.row",
          "io.quorate.sstable.index",
          "io.quorate.sstable.memtable",
          "io.quorate.sstable.block",
          "io.quorate.sstable.file",
          "io.quorate.sstable.commitlog",
          "io.quorate.sstable.strategy",
          "io.quorate.sstable.table",
          "io.quorate.sstable.compaction",
          "io.quorate.sstable.snapshot",
          "io.quorate.sstable.transfer",
          "io.quorate.sstable");

  /** The packages of the metadata, in the same order. */
  private static final List<String> METADATA_PACKAGES =
      List.of(
          "io.quorate.metadata.schema",
          "io.quorate.metadata.roles",
          "io.quorate.metadata.retired",
          "io.quorate.metadata.settings",
          "io.quorate.metadata.ring",
          "io.quorate.metadata.repair",
          "io.quorate.metadata.backup",
          "io.quorate.metadata.transactions",
          "io.quorate.metadata.feed",
          "io.quorate.metadata",
          "io.quorate.metadata.rules",
          "io.quorate.metadata.codec",
          "io.quorate.metadata.old",
          "io.quorate.metadata.log",
          "io.quorate.metadata.restore");

  /** The packages of the simulation, in the same order. */
  private static final List<String> SIMULATION_PACKAGES =
      List.of(
          "io.quorate.simulation.model",
          "io.quorate.simulation.cluster",
          "io.quorate.simulation.availability",
          "io.quorate.simulation",
          "io.quorate.simulation.lab");

  /** The packages of the coordinator, in the same order. */
  private static final List<String> COORDINATOR_PACKAGES =
      List.of(
          "io.quorate.coordinator.tracing",
          "io.quorate.coordinator.index",
          "io.quorate.coordinator.request",
          "io.quorate.coordinator.health",
          "io.quorate.coordinator.internode",
          "io.quorate.coordinator.clock",
          "io.quorate.coordinator.replica",
          "io.quorate.coordinator.quorum",
          "io.quorate.coordinator.write",
          "io.quorate.coordinator.read",
          "io.quorate.coordinator.counter",
          "io.quorate.coordinator.repair",
          "io.quorate.coordinator.stream",
          "io.quorate.coordinator");

  /** The packages of the language, in the same order. */
  private static final List<String> CQL_PACKAGES =
      List.of(
          "io.quorate.cql.functions",
          "io.quorate.cql.parser",
          "io.quorate.cql.system",
          "io.quorate.cql.request",
          "io.quorate.cql.expression",
          "io.quorate.cql.where",
          "io.quorate.cql.read",
          "io.quorate.cql.write",
          "io.quorate.cql.transaction",
          "io.quorate.cql.schema",
          "io.quorate.cql.roles",
          "io.quorate.cql");

  /** The packages of the server, from the bottom up: each may use only those before it. */
  private static final List<String> NODE_PACKAGES =
      List.of(
          "io.quorate.node.state",
          "io.quorate.node.config",
          "io.quorate.node.keys",
          "io.quorate.node.core",
          "io.quorate.node.identity",
          "io.quorate.node.metadata",
          "io.quorate.node.data",
          "io.quorate.node.ownership",
          "io.quorate.node.repair",
          "io.quorate.node.access",
          "io.quorate.node.clients",
          "io.quorate.node.disk",
          "io.quorate.node");

  /** The packages of the administration, in the same order. */
  private static final List<String> ADMIN_PACKAGES =
      List.of(
          "io.quorate.admin.canary",
          "io.quorate.admin.api",
          "io.quorate.admin.history",
          "io.quorate.admin.statements",
          "io.quorate.admin.consistency",
          "io.quorate.admin.monitor",
          "io.quorate.admin.http",
          "io.quorate.admin");

  /** The packages of Paxos, in the same order. */
  private static final List<String> PAXOS_PACKAGES =
      List.of(
          "io.quorate.paxos.lock",
          "io.quorate.paxos",
          "io.quorate.paxos.transaction",
          "io.quorate.paxos.feature");

  /** The packages of the backups, in the same order. */
  private static final List<String> BACKUP_PACKAGES =
      List.of(
          "io.quorate.backup",
          "io.quorate.backup.undo",
          "io.quorate.backup.restore",
          "io.quorate.backup.feature");

  /** The packages of the command line, in the same order. */
  private static final List<String> TOOLS_PACKAGES =
      List.of(
          "io.quorate.tools.cli",
          "io.quorate.tools.cluster",
          "io.quorate.tools.nodetool",
          "io.quorate.tools.copy",
          "io.quorate.tools.shell",
          "io.quorate.tools.migrate",
          "io.quorate.tools.drill",
          "io.quorate.tools");

  /** The packages of the commands of the lab, in the same order. */
  private static final List<String> LAB_PACKAGES =
      List.of(
          "io.quorate.lab.cluster",
          "io.quorate.lab.bench",
          "io.quorate.lab.drill",
          "io.quorate.lab.demo",
          "io.quorate.lab.sim",
          "io.quorate.lab");

  /** The classes in lower packages of the storage engine that other modules may use. */
  private static final Set<String> STORAGE_API =
      Set.of(
          "io.quorate.sstable.commitlog.ArchivePart",
          "io.quorate.sstable.commitlog.CommitLogArchive",
          "io.quorate.sstable.commitlog.SyncMode",
          "io.quorate.sstable.commitlog.SyncStart",
          "io.quorate.sstable.strategy.CompactionSettings",
          "io.quorate.sstable.compaction.StrongCompression",
          "io.quorate.sstable.table.CompressionSettings",
          "io.quorate.sstable.table.PurgeRule",
          "io.quorate.sstable.table.ReadFailure",
          "io.quorate.sstable.table.SetAsideWork",
          "io.quorate.sstable.table.StorageEvents",
          "io.quorate.sstable.table.StorageTask",
          "io.quorate.sstable.table.TableHistograms",
          "io.quorate.sstable.table.TableSettings",
          "io.quorate.sstable.table.TableStats",
          "io.quorate.sstable.table.TableUse",
          "io.quorate.sstable.table.WriteThrottle",
          "io.quorate.sstable.compaction.CompactionHistory",
          "io.quorate.sstable.compaction.CompactionOptions",
          "io.quorate.sstable.compaction.CompactionStats",
          "io.quorate.sstable.snapshot.AutoSnapshots",
          "io.quorate.sstable.snapshot.RemovedWrites",
          "io.quorate.sstable.snapshot.RetainedFiles",
          "io.quorate.sstable.snapshot.UndoSpace",
          "io.quorate.sstable.snapshot.Exports",
          "io.quorate.sstable.snapshot.WritesAfterSnapshot",
          "io.quorate.sstable.compaction.Maintenance",
          "io.quorate.sstable.snapshot.SnapshotCut",
          "io.quorate.sstable.snapshot.SnapshotExport",
          "io.quorate.sstable.snapshot.SnapshotImport",
          "io.quorate.sstable.snapshot.SnapshotManifest",
          "io.quorate.sstable.snapshot.Snapshots",
          "io.quorate.sstable.transfer.Chunk",
          "io.quorate.sstable.transfer.FileTransfers",
          "io.quorate.sstable.transfer.IncomingFiles",
          "io.quorate.sstable.transfer.Offer",
          "io.quorate.sstable.transfer.TransferSizes");

  /** Classes and methods that access clocks, threads, sockets, files or randomness. */
  private static final Set<String> WORLD =
      Set.of(
          "java.lang.System.nanoTime",
          "java.lang.System.currentTimeMillis",
          "java.time.Instant.now",
          "java.time.LocalDate.now",
          "java.time.LocalDateTime.now",
          "java.time.ZonedDateTime.now",
          "java.time.Clock.systemUTC",
          "java.time.Clock.systemDefaultZone",
          "java.util.UUID.randomUUID",
          "java.lang.Math.random",
          "java.util.Collections.shuffle",
          "java.util.Collection.parallelStream",
          "java.lang.Thread",
          "java.util.Timer",
          "java.util.Random",
          "java.util.SplittableRandom",
          "java.security.SecureRandom",
          "java.util.concurrent.ThreadLocalRandom",
          "java.util.concurrent.Executors",
          "java.util.concurrent.ForkJoinPool",
          "java.util.concurrent.ThreadPoolExecutor",
          "java.nio.file.Files",
          "java.nio.channels.FileChannel",
          "java.io.FileInputStream",
          "java.io.FileOutputStream",
          "java.io.RandomAccessFile",
          "java.net.Socket",
          "java.net.ServerSocket",
          "java.nio.channels.SocketChannel",
          "java.nio.channels.ServerSocketChannel");

  private static final ArchRule HAS_NO_CIRCLES =
      slices().matching("io.quorate.(**)").should().beFreeOfCycles();

  private static JavaClasses classes;

  @BeforeAll
  static void read() {
    classes =
        new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar"))
            .withImportOption(location -> !location.contains("/test-classes/"))
            .importPackages("io.quorate");
  }

  private static Set<String> belowNodeAnd(String... more) {
    Set<String> modules = new TreeSet<>(List.of(more));
    modules.addAll(List.of("environment", "protocol", "sstable", "gossip", "raft"));
    modules.addAll(List.of("hintedhandoff", "metadata", "coordinator", "cql"));
    return modules;
  }

  @Test
  void modulesUseOnlyAllowedModules() {
    List<String> all = new ArrayList<>(MAY_KNOW.keySet());
    all.addAll(List.of("tools", "lab"));
    MAY_KNOW.forEach((module, known) -> {
      List<String> hidden =
          all.stream()
              .filter(other -> !other.equals(module) && !known.contains(other))
              .map(other -> "io.quorate." + other + "..")
              .toList();
      assertThat(classes.stream().anyMatch(c -> c.getPackageName().startsWith(pack(module))))
          .as("classes of %s were read", module)
          .isTrue();
      noClasses()
          .that()
          .resideInAPackage(pack(module) + "..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(hidden.toArray(String[]::new))
          .check(classes);
    });
  }

  @Test
  void noOtherModuleUsesKafkaOrItsConnector() {
    noClasses()
        .that()
        .resideOutsideOfPackage(pack("kafka"))
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(pack("kafka"), "org.apache.kafka..")
        .check(classes);
  }

  @Test
  void packagesOfTheStorageEngineUseOnlyLowerPackages() {
    useOnlyLowerPackages(STORAGE_PACKAGES);
  }

  @Test
  void packagesOfTheMetadataUseOnlyLowerPackages() {
    useOnlyLowerPackages(METADATA_PACKAGES);
  }

  /** A corrected rule must not change what an old log means. */
  @Test
  void theReaderOfOldCommandsUsesNoRuleAndOnlyTheLogUsesIt() {
    String old = "io.quorate.metadata.old";
    noClasses()
        .that()
        .resideInAPackage(old)
        .should()
        .dependOnClassesThat()
        .resideInAPackage("io.quorate.metadata.rules")
        .check(classes);
    noClasses()
        .that()
        .resideOutsideOfPackages(old, "io.quorate.metadata.log")
        .should()
        .dependOnClassesThat()
        .resideInAPackage(old)
        .check(classes);
  }

  @Test
  void packagesOfTheSimulationUseOnlyLowerPackages() {
    useOnlyLowerPackages(SIMULATION_PACKAGES);
  }

  @Test
  void packagesOfTheCoordinatorUseOnlyLowerPackages() {
    useOnlyLowerPackages(COORDINATOR_PACKAGES);
  }

  @Test
  void packagesOfTheLanguageUseOnlyLowerPackages() {
    useOnlyLowerPackages(CQL_PACKAGES);
  }

  @Test
  void packagesOfTheNodeUseOnlyLowerPackages() {
    useOnlyLowerPackages(NODE_PACKAGES);
  }

  @Test
  void packagesOfTheFeaturesUseOnlyLowerPackages() {
    useOnlyLowerPackages(ADMIN_PACKAGES);
    useOnlyLowerPackages(PAXOS_PACKAGES);
    useOnlyLowerPackages(BACKUP_PACKAGES);
  }

  @Test
  void packagesOfTheToolsUseOnlyLowerPackages() {
    useOnlyLowerPackages(TOOLS_PACKAGES);
  }

  @Test
  void packagesOfTheLabUseOnlyLowerPackages() {
    useOnlyLowerPackages(LAB_PACKAGES);
  }

  private static void useOnlyLowerPackages(List<String> packages) {
    Set<String> found = classes.stream().map(JavaClass::getPackageName).collect(Collectors.toSet());
    String top = Collections.min(packages);
    assertThat(packages)
        .as("all packages of %s", top)
        .containsExactlyInAnyOrderElementsOf(
            found.stream().filter(name -> (name + ".").startsWith(top + ".")).toList());
    for (int i = 0; i < packages.size() - 1; i++) {
      doesNotUse(packages.get(i), packages.subList(i + 1, packages.size())).check(classes);
    }
  }

  /** Negative control: the check detects a package that uses another one. */
  @Test
  void theCheckDetectsAForbiddenPackage() {
    assertThatThrownBy(() ->
            doesNotUse("io.quorate.sstable.file", List.of("io.quorate.sstable.row")).check(classes))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("SSTable");
  }

  private static ArchRule doesNotUse(String user, List<String> packages) {
    return noClasses()
        .that()
        .resideInAPackage(user)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(packages.toArray(String[]::new));
  }

  @Test
  void otherModulesUseOnlyPublicPackagesOfTheStorageEngine() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.quorate.sstable..")
        .should()
        .dependOnClassesThat(
            DescribedPredicate.describe(
                "are inside the storage engine", ArchitectureTest::isInsideStorage))
        .check(classes);
  }

  private static boolean isInsideStorage(JavaClass c) {
    String name = c.getPackageName();
    return name.startsWith("io.quorate.sstable.")
        && !name.equals("io.quorate.sstable.row")
        && !name.equals("io.quorate.sstable.index")
        && !STORAGE_API.contains(c.getFullName().replaceFirst("\\$.*", ""));
  }

  @Test
  void allMutationsEnterTheStorageEngineThroughOneMethod() {
    Stream<String> callers =
        classes.get(StorageEngine.class).getMethodCallsToSelf().stream()
            .filter(call -> call.getName().startsWith("apply"))
            .filter(call -> !call.getOriginOwner().getPackageName().startsWith(pack("sstable")))
            .map(call -> call.getOriginOwner().getSimpleName() + "." + call.getOrigin().getName());
    assertThat(callers).containsOnly("LocalReplica.applyOnOwner");
  }

  /** A read, a repair or a plain write that sends its own messages would miss some rule. */
  @Test
  void requestsReachAReplicaThroughOneMethod() {
    Set<String> sending = Set.of("request", "ask", "askInBackground", "relay", "repeat");
    Stream<String> callers =
        classes.get(Internode.class).getMethodCallsToSelf().stream()
            .filter(call -> sending.contains(call.getName()))
            .map(call -> call.getOriginOwner().getName().replaceAll(".*\\.|\\$.*", ""));
    Map<String, List<String>> allowed =
        Map.of(
            "Replicas.ask, and its relay to other data centres",
                List.of("Replicas", "Fanout", "Internode"),
            "Paxos and transactions", List.of("PaxosRound", "SerialCoordination", "ForwardedSteps"),
            "requests to one chosen node",
                List.of("CounterCoordination", "LoggedBatch", "FeedService"),
            "background work",
                List.of("HintDelivery", "RepairService", "RangeFetch", "FileFetch", "SharedFetch"),
            "no rows of clients",
                List.of(
                    "EpochBarrier", "TraceLookup", "NodeQuestions", "Canaries", "RemovalSizes"));
    assertThat(callers.distinct())
        .containsExactlyInAnyOrderElementsOf(
            allowed.values().stream().flatMap(List::stream).toList());
  }

  /** Any other excuse for a link must be in the printed list of the exceptions to K8. */
  @Test
  void onlyTheNetworkAndAnExemptionExcuseALink() {
    assertThat(
            classes.stream()
                .flatMap(each -> each.getMethodCallsFromSelf().stream())
                .filter(call -> call.getName().equals("noteTrouble"))
                .map(call -> call.getOriginOwner().getSimpleName())
                .distinct())
        .containsExactlyInAnyOrder("SimulatedMessaging", "NetworkFaults", "Exemption");
  }

  /** A search, a stack trace or a document then leads to one class. */
  @Test
  void noTwoClassesHaveTheSameName() {
    assertThat(
            classes.stream()
                .filter(JavaClass::isTopLevelClass)
                .map(JavaClass::getSimpleName)
                .filter(name -> !name.equals("package-info")))
        .doesNotHaveDuplicates();
  }

  @Test
  void packagesHaveNoCircles() {
    HAS_NO_CIRCLES.check(classes);
  }

  /** Negative control. */
  @Test
  void theCheckDetectsACircle() {
    JavaClasses circle = new ClassFileImporter().importClasses(Hen.class, Egg.class);
    assertThatThrownBy(() -> HAS_NO_CIRCLES.check(circle))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("Cycle detected");
  }

  private static String pack(String module) {
    return "io.quorate." + module;
  }

  @Test
  void onlyTheEnvironmentUsesClocksThreadsAndFiles() {
    touchesTheWorld(
            DescribedPredicate.describe(
                "of the server, but not of its edge", ArchitectureTest::mustBeSimulated))
        .check(classes);
  }

  /** Negative control: the rule detects a class that uses the clock. */
  @Test
  void theCheckDetectsAForbiddenCall() {
    assertThatThrownBy(() ->
            touchesTheWorld(
                    DescribedPredicate.describe(
                        "of the real environment",
                        c -> c.getPackageName().equals("io.quorate.environment.real")))
                .check(classes))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("nanoTime");
  }

  private static ArchRule touchesTheWorld(DescribedPredicate<JavaClass> whose) {
    return noClasses()
        .that(whose)
        .should()
        .accessTargetWhere(
            DescribedPredicate.describe(
                "touches clocks, threads, files, sockets or randomness",
                (JavaAccess<?> access) -> isWorld(access.getTarget())));
  }

  private static boolean isWorld(AccessTarget target) {
    String owner = target.getOwner().getFullName();
    // The current thread may be identified, but threads must not be created, suspended or woken.
    boolean harmless = owner.equals("java.lang.Thread") && target.getName().equals("currentThread");
    return !harmless && (WORLD.contains(owner) || WORLD.contains(owner + "." + target.getName()));
  }

  private static boolean mustBeSimulated(JavaClass c) {
    String name = c.getFullName();
    return !name.startsWith("io.quorate.environment.real.")
        && !name.startsWith("io.quorate.environment.simulated.")
        && !name.startsWith("io.quorate.client.")
        && !name.startsWith("io.quorate.kafka.")
        && !name.startsWith("io.quorate.lab.")
        && !name.startsWith("io.quorate.migrate.")
        && !name.startsWith("io.quorate.testing.")
        && !name.startsWith("io.quorate.tools.")
        && !name.startsWith("io.quorate.all.NodeProcess");
  }
}
