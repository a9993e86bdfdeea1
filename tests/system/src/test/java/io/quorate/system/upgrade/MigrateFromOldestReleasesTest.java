package io.quorate.system.upgrade;

import static io.quorate.protocol.ConsistencyLevel.ONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Session;
import io.quorate.system.Clients;
import io.quorate.system.ForkedNode;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import io.quorate.system.TestLauncher;
import io.quorate.system.features.EveryFeature;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, the data of the two oldest releases cannot be moved to this build. {@code
 * release/test-upgrade} builds them in the directory of the property {@code quorate.oldest}.
 */
@Tag("manual")
class MigrateFromOldestReleasesTest {
  private static final Path SCRIPTS = Path.of("src/test/resources/oldest-releases");
  private static final Subnet SUBNET = Subnet.reserve();
  private static final String FROM = SUBNET.address(1);
  private static final String TO = SUBNET.address(2);

  @TempDir Path directory;

  /** This release does not show the write times and TTLs of collections. */
  @Test
  void theFirstReleaseMoves() throws Exception {
    assertMoves("636cfb5c", "row-lifetimes,element-times", "first.cql");
  }

  @Test
  void theSecondReleaseMoves() throws Exception {
    assertMoves("42462dbb", "row-lifetimes", "first.cql", "second.cql");
  }

  private void assertMoves(String commit, String accepted, String... scripts) throws Exception {
    List<String> changes = new ArrayList<>();
    List<String> queries = new ArrayList<>();
    for (String script : scripts) {
      for (String statement : EveryFeature.split(Files.readString(SCRIPTS.resolve(script)))) {
        (statement.startsWith("SELECT") ? queries : changes).add(statement);
      }
    }
    List<String> release = command(commit);
    Path config = Files.createDirectory(directory.resolve(FROM)).resolve("quorate.yaml");
    Files.writeString(config, "listen_address: " + FROM + "\n");

    try (ForkedNode old = new ForkedNode(config, FROM, release).awaitReady();
        InProcessNode _ = new InProcessNode(directory, TO, "").awaitReady()) {
      try (Session session = Clients.connect(FROM)) {
        EveryFeature.run(session, changes, ONE);
      }
      old.restartWith(TestLauncher.java());
      assertThat(old.awaitExit()).isNotZero();
      assertThat(old.errors()).contains("an earlier version of Quorate", "quorate migrate");
      old.restartWith(release).awaitReady();

      boolean hidesTimes = accepted.contains("element-times");
      String check =
          Clients.run(hidesTimes ? 4 : 0, "migrate", "check", "--from", FROM, "--to", TO);
      assertThat(check.contains("element-times")).as(check).isEqualTo(hidesTimes);
      String migrate = "migrate --from %s --to %s --state %s --last --accept %s";
      Clients.run(0, migrate.formatted(FROM, TO, directory.resolve("state"), accepted).split(" "));

      try (Session source = Clients.connect(FROM);
          Session target = Clients.connect(TO)) {
        for (String query : queries) {
          assertThat(rows(target, query)).as(query).isNotEmpty().isEqualTo(rows(source, query));
        }
        assertThat(
                target.execute("SELECT ttl(v) AS left FROM shop.sessions").first().getInt("left"))
            .isBetween(86_000, 86_403);
      }
    }
  }

  private static List<String> command(String commit) {
    Path tree = Path.of(Objects.requireNonNull(System.getProperty("quorate.oldest")), commit);
    return TestLauncher.javaOf(
        tree.resolve("tools/target/quorate.jar").toString(), "io.quorate.node.NodeProcess");
  }

  private static List<String> rows(Session session, String query) {
    return session.execute(query).stream().map(Object::toString).toList();
  }
}
