package io.quorate.system.upgrade;

import static io.quorate.protocol.ConsistencyLevel.ONE;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static io.quorate.system.upgrade.GoldenFiles.ENCRYPTED;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.client.Session;
import io.quorate.environment.Clock;
import io.quorate.environment.Environment;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.node.TestTimeout;
import io.quorate.node.config.ReleaseVersion;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.Clients;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import io.quorate.system.TestCluster;
import io.quorate.system.features.Contents;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * If this breaks, a user who upgrades from a release cannot start the nodes or restore a backup, or
 * gets other rows. Change the code, never the {@link GoldenFiles}.
 */
class GoldenFilesTest {

  private static final String NEW_NODE = Subnet.reserve().address(1);

  @TempDir Path directory;
  private Path zip;
  private GoldenFiles golden;
  private @Nullable Subnet subnet;
  private TestCluster cluster;

  /** The nodes live a minute after the files were written, so that no TTL ever expires. */
  private long behindSeconds;

  static List<Path> releases() throws IOException {
    try (Stream<Path> files = Files.list(GoldenFiles.FOLDER)) {
      return files.sorted().toList();
    }
  }

  static List<Path> singleReleases() throws IOException {
    return releases().stream().filter(zip -> !zip.equals(GoldenFiles.OF_ALL_RELEASES)).toList();
  }

  @Test
  void theVersionIsThatOfThePomAndAReleaseHasGoldenFiles() throws IOException {
    assertThat(Path.of("../../pom.xml"))
        .content()
        .contains("\n  <version>" + ReleaseVersion.OWN + "</version>");
    assertThat(Files.exists(GoldenFiles.OWN)).isEqualTo(!ReleaseVersion.OWN.endsWith("-SNAPSHOT"));
  }

  /** The third node stays down. So the others have the only copies of the last writes. */
  @ParameterizedTest
  @MethodSource("releases")
  void theDirectoriesOfAReleaseOpen(Path zip) throws Exception {
    start(zip);

    assertHas(golden.atEnd(), cluster.session(), QUORUM);
    assertThat(pendingHints(cluster)).isPositive();
    assertThat(cluster.shell("LIST ROLES OF anna")).contains("anna", "reader");
    assertThat(cluster.tool(0, "settings", "list")).containsPattern("slow_query_log_timeout +7s");
    byte[] state = HexFormat.of().parseHex(golden.pagingState());
    assertThat(cluster.session().execute(GoldenFiles.PAGED.withPagingState(state)).first())
        .hasToString(golden.secondPage());
    if (golden.cursor() != null) {
      assertThat(changesAfter(golden.cursor()))
          .containsAllEntriesOf(Map.of(2, 90, 3, 110, 4, 90, 5, 110));
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  @Tag("soak")
  void aClusterGoesOnWithTheFilesOfARelease(Path zip) throws Exception {
    start(zip);
    if (isSince("0.5.0") && !isOfAllReleases()) {
      ClusterMetadata metadata = cluster.node(1).metadata();
      assertThat(metadata.repairRounds().waitsForHints()).isTrue();
      assertThat(requireNonNull(metadata.restore()).request().isConfirmed()).isTrue();
    }
    cluster.start(3).awaitSettled();
    TestTimeout.await().until(() -> pendingHints(cluster) == 0);

    assertThat(cluster.tool(0, "autosnapshot", "list")).doesNotContain(GoldenFiles.ERASED);
    assertThat(cluster.tool(0, "listsnapshots")).contains("kept");
    assertThat(cluster.tool(0, "events", "shop.address")).contains("type shop.address is created");
    assertThat(cluster.tool(0, "backup", "status"))
        .contains(isSince("0.4.0") && !isOfAllReleases() ? "Schedule  none" : "every 30d");
    cluster.tool(0, "backup", "verify", "encrypted");

    // A compaction merges the old files with those of this build.
    cluster.atEachNode("flush");
    cluster.atEachNode("compact");
    for (int node : cluster.running()) {
      try (Session session = cluster.connect(node)) {
        assertHas(golden.atEnd(), session, ONE);
      }
    }
    assertThat(cluster.shell("UPDATE shop.locks SET version = 3 WHERE k = 6 IF version = 2"))
        .contains("true");
    if (golden.cursor() != null) {
      GoldenFiles.transfer(cluster.session(), 1, 6, QUORUM);
      assertThat(changesAfter(golden.cursor())).containsAllEntriesOf(Map.of(1, 100, 4, 90, 6, 110));
    }
    if (isSince("0.3.0")) {
      assertThat(cluster.shell("LIST ROLES OF reader")).contains("batch");
      // Before 0.5.0, a snapshot did not record who could read its table.
      cluster.tool(0, "autosnapshot", "restore", GoldenFiles.DROPPED, "--yes");
      assertThat(cluster.session().execute("SELECT k FROM " + GoldenFiles.DROPPED)).hasSize(1);
    }
    if (isSince("0.4.0")) {
      assertThat(Clients.admin(cluster.address(1)).ask("GET", "/health/init", Map.of()).body())
          .contains(
              isOfAllReleases()
                  ? "the cluster has keyspaces already"
                  : "the init scripts have run");
      assertThePatternHoldsAndTheColumnReturns(cluster);
    }
    cluster.tool(0, "backup", "unfinalized", "shop.locks");
    assertThat(cluster.tool(0, "restore", "unfinalized", "--replace")).contains(": 1 table");
    assertThat(cluster.tool(0, "restore", "--status")).contains("restored unfinalized");
    assertThat(cluster.shell("UPDATE shop.locks SET version = 4 WHERE k = 6 IF version = 3"))
        .contains("true");
    cluster.tool(0, "upgrade", "finalize");
    if (isSince("0.3.0")) {
      // This comes last, because a schedule that was off begins a backup at once.
      assertThat(cluster.tool(0, "backup", "schedule", "--every", "30d"))
          .contains("4 weekly, 6 monthly");
    }
  }

  private static void assertThePatternHoldsAndTheColumnReturns(TestCluster cluster) {
    String insert = "INSERT INTO " + GoldenFiles.CODES + " (code) VALUES (?)";
    cluster.session().execute(insert, "C");
    assertThatThrownBy(() -> cluster.session().execute(insert, "c")).hasMessageContaining("Upper");
    cluster.tool(0, "autosnapshot", "restore", GoldenFiles.CODES, "--yes");
    assertThat(cluster.shell("SELECT note FROM " + GoldenFiles.CODES)).contains("hidden");
  }

  /** Returns the balances of the accounts that have changed since a cursor. */
  private Map<Integer, Integer> changesAfter(String cursor) throws InterruptedException {
    Map<Integer, Integer> changed = new HashMap<>();
    GoldenFiles.catchUp(
        cluster.session().changes(GoldenFiles.BALANCES).after(HexFormat.of().parseHex(cursor)),
        changed);
    return changed;
  }

  private static long pendingHints(TestCluster cluster) {
    return Clients.admin(cluster.address(1)).send(NodeAnswers.INFO).hints().pending();
  }

  @ParameterizedTest
  @MethodSource("singleReleases")
  @Tag("soak")
  void theBackupsOfAReleaseAreRestored(Path zip) throws Exception {
    unpack(zip);
    String settings = ENCRYPTED + "backup_directory: ../backups\nseeds: none\n";
    try (InProcessNode node = start(settings);
        Session session = Clients.connect(NEW_NODE)) {
      assertThat(node.tool(0, "restore", "plain")).contains("restored the backup schedule");
      assertHas(golden.atPlainBackup(), session, ONE);
      node.tool(0, "restore", "--to", golden.restorable(), "--replace");
      assertHas(golden.atEnd(), session, ONE);
    }
    try (InProcessNode _ = start(settings + "allow_anonymous: false\n");
        Session anna =
            Clients.builder()
                .contactPoint(NEW_NODE)
                .credentials("anna", GoldenFiles.PASSWORD)
                .build()) {
      assertThat(anna.execute("SELECT * FROM shop.locks")).hasSize(7);
    }
  }

  @Test
  @Tag("ci")
  void theBackupsOfTheLastReleaseAreRestored() throws Exception {
    theBackupsOfAReleaseAreRestored(singleReleases().getLast());
  }

  private void start(Path zip) throws Exception {
    unpack(zip);
    subnet = Subnet.await(GoldenFiles.ADDRESSES);
    cluster = new TestCluster(directory, subnet).with(ENCRYPTED).withEnvironment(this::inThePast);
    cluster.startNodes(2);
  }

  @AfterEach
  void stop() throws IOException {
    if (subnet != null) {
      try {
        cluster.close();
      } finally {
        subnet.release();
      }
    }
  }

  private boolean isOfAllReleases() {
    return zip.equals(GoldenFiles.OF_ALL_RELEASES);
  }

  private void unpack(Path zip) throws IOException {
    this.zip = zip;
    golden = GoldenFiles.unpack(zip, directory);
    behindSeconds = Instant.now().getEpochSecond() - golden.killedSeconds() - 60;
  }

  private boolean isSince(String release) {
    return isAtLeast(golden.version(), release);
  }

  private static boolean isAtLeast(String version, String release) {
    return Version.parse(version).compareTo(Version.parse(release)) >= 0;
  }

  private InProcessNode start(String settings) throws Exception {
    return new InProcessNode(directory, NEW_NODE, settings, this::inThePast).awaitReady();
  }

  private Environment inThePast(Environment world) {
    Clock past =
        new Clock() {
          @Override
          public long nanos() {
            return world.clock().nanos();
          }

          @Override
          public long wallMicros() {
            return world.clock().wallMicros() - behindSeconds * 1_000_000;
          }
        };
    return new Environment(
        past,
        world.shards(),
        world.background(),
        world.messaging(),
        world.network(),
        world.files(),
        world.random());
  }

  private void assertHas(Contents expected, Session session, ConsistencyLevel level) {
    Contents found = Contents.of(session, level, golden.searches());
    found.fromClocksBehindBy(behindSeconds).assertSameRowsAs(expected);
    if (isSince("0.6.0")) {
      assertThat(found.schema()).isEqualTo(expected.schema());
    } else {
      assertThat(withoutDefaultGrace(found)).isEqualTo(withoutDefaultGrace(expected));
    }
  }

  /** In 0.4.0 and 0.5.0, DESCRIBE printed the default grace period only if it was named. */
  private static List<String> withoutDefaultGrace(Contents contents) {
    return contents.schema().stream()
        .map(statement -> statement.replace("    AND gc_grace_seconds = 864000\n", ""))
        .toList();
  }
}
