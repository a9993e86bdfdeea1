package io.quorate.system.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.RawClient;
import io.quorate.node.Transcript;
import io.quorate.node.Transcript.Step;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.system.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * If this breaks, roles, permissions or masks behave otherwise than in Apache Cassandra 5.0.9.
 *
 * <p>Each statement has its own connection. The superuser is {@code admin}, and the password of all
 * roles is {@code secret}. To write the answers anew, run this class with {@code
 * -Dsecured.cassandra=HOST}. That Cassandra needs PasswordAuthenticator, CassandraAuthorizer,
 * CassandraNetworkAuthorizer and dynamic data masking, and no caches for roles and permissions. All
 * its other roles are dropped.
 */
@Tag("ci")
class SecuredAnswersTest {
  private static final Path TRANSCRIPTS = Path.of("../../cql/src/test/resources/answers/secured");
  private static final String PASSWORD = "secret";

  @TempDir Path directory;

  static List<Path> transcripts() throws IOException {
    try (Stream<Path> files = Files.list(TRANSCRIPTS)) {
      return files.sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("transcripts")
  void aNodeAnswersAsCassandraDoes(Path transcript) throws Exception {
    Path password = Files.writeString(directory.resolve("password"), PASSWORD);
    TestCluster cluster =
        new TestCluster(directory)
            .with("allow_anonymous: false\nsuperuser_password_file: " + password)
            .startNodes(1);
    List<Step> expected = new ArrayList<>();
    List<Step> given;
    try {
      given = answered(transcript, cluster.address(1));
    } finally {
      cluster.close();
    }
    List<Step> recorded = Transcript.parse(Files.readAllLines(transcript));
    assertThat(recorded).as("statements").anyMatch(step -> !step.isRemark());
    for (int i = recorded.size() - 1; i >= 0; i--) {
      if (recorded.get(i).expected().equals(given.get(i).answer())) {
        given.remove(i);
      } else {
        expected.addFirst(recorded.get(i).answering(recorded.get(i).expected()));
      }
    }
    assertThat(String.join("\n", Transcript.lines(given)))
        .as("different answers")
        .isEqualTo(String.join("\n", Transcript.lines(expected)));
  }

  /** Not a test: writes the answers of a running Cassandra into the transcripts. */
  @Test
  @Tag("manual")
  @EnabledIfSystemProperty(named = "secured.cassandra", matches = ".+")
  void record() throws IOException {
    for (Path transcript : transcripts()) {
      Files.write(
          transcript,
          Transcript.lines(answered(transcript, System.getProperty("secured.cassandra"))));
    }
  }

  /** Returns the steps of a transcript with the answers of a server. */
  private static List<Step> answered(Path transcript, String host) throws IOException {
    clear(host);
    List<Step> answered = new ArrayList<>();
    for (Step step : Transcript.parse(Files.readAllLines(transcript))) {
      answered.add(step.isRemark() ? step : step.answering(answer(step, host)));
    }
    return answered;
  }

  private static void clear(String host) throws IOException {
    try (RawClient client = new RawClient(host, 9042)) {
      assertThat(client.logIn("admin", PASSWORD).opcode()).isEqualTo(RawClient.AUTH_SUCCESS);
      List<String> roles = Transcript.text(ask(client, "SELECT role FROM system_auth.roles"));
      roles.stream().skip(1).forEach(quoted -> ask(client, "DROP ROLE " + quoted));
      ask(client, "DROP KEYSPACE IF EXISTS answers");
      ask(client, Transcript.KEYSPACE);
    }
  }

  private static List<String> answer(Step step, String host) throws IOException {
    try (RawClient client = new RawClient(host, 9042)) {
      RawClient.Answer login =
          client.logIn(Objects.requireNonNullElse(step.role(), "admin"), PASSWORD);
      if (login.opcode() != RawClient.AUTH_SUCCESS) {
        return List.of("no login: " + login.errorMessage());
      }
      ask(client, "USE answers");
      return Transcript.answer(step, (request, warnings) -> client.ask(request));
    }
  }

  private static Response ask(RawClient client, String cql) {
    return client.ask(new Request.Query(cql, QueryParameters.of(ConsistencyLevel.ONE)));
  }
}
