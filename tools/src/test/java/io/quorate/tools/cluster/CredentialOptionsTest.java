package io.quorate.tools.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.LocalLogin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** If this breaks, a command logs in as the wrong role, or sends a secret without encryption. */
class CredentialOptionsTest {
  @TempDir Path directory;

  private static ClientCredentials resolve(
      LocalLogin local, Map<String, String> variables, String... options) {
    return CommandLine.populateCommand(new CredentialOptions(variables), options).resolve(local);
  }

  private static ClientCredentials login(String user, String password) {
    return new ClientCredentials(user, password, null, null);
  }

  @Test
  void optionsComeBeforeVariablesAndThoseBeforeTheLocalCluster() throws IOException {
    LocalLogin local = new LocalLogin(Files.writeString(directory.resolve("p"), "local\n"), null);
    Map<String, String> anna = Map.of("QUORATE_USERNAME", "anna", "QUORATE_PASSWORD", "a");
    assertThat(resolve(local, Map.of())).isEqualTo(login("admin", "local"));
    assertThat(resolve(local, anna)).isEqualTo(login("anna", "a"));
    assertThat(resolve(local, anna, "-u", "ben", "-pw", "b")).isEqualTo(login("ben", "b"));
    assertThat(resolve(local, Map.of("QUORATE_TOKEN", "t")))
        .isEqualTo(new ClientCredentials(null, "", "t", null));
  }

  @Test
  void aPasswordFileOfCassandraIsUnderstood() throws IOException {
    Path file = Files.writeString(directory.resolve("p"), "anna one\nben two words\n");
    assertThat(resolve(LocalLogin.NONE, Map.of(), "-u", "ben", "-pwf", file.toString()))
        .isEqualTo(login("ben", "two words"));
  }

  @Test
  void incompleteOptionsAreExplained() {
    assertThatThrownBy(() -> resolve(LocalLogin.NONE, Map.of(), "-pw", "x"))
        .hasMessage("a password needs a role: add -u ROLE");
    assertThatThrownBy(() -> resolve(LocalLogin.NONE, Map.of(), "--key", "k"))
        .hasMessage("give both --certificate and --key, or neither");
    assertThatThrownBy(() -> resolve(LocalLogin.NONE, Map.of("QUORATE_CA_FILE", "no.crt")))
        .hasMessage("no.crt does not exist");
  }

  @Test
  void aTokenDoesNotLeaveThisMachineWithoutTls() {
    ClientCredentials token = new ClientCredentials(null, "", "secret", null);
    assertThatThrownBy(() -> new AdminClient("192.0.2.1", 7080, 1, token).send(NodeAnswers.INFO))
        .hasMessage("a token is sent to 192.0.2.1 only with TLS: add --ssl");
  }

  @Test
  void aCredentialsFileOfCqlshIsUnderstood() throws IOException {
    String text = "[PlainTextAuthProvider]\nusername = anna\npassword = a=b\n[x]\nusername = y\n";
    CredentialOptions options = new CredentialOptions(Map.of());
    options.readCqlshCredentials(Files.writeString(directory.resolve("credentials"), text));
    assertThat(options.resolve(LocalLogin.NONE)).isEqualTo(login("anna", "a=b"));
  }
}
