package io.quorate.tools.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tools.Quorate;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.LocalLogin;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** If this breaks, a command goes to the wrong cluster, or logs in as the wrong role. */
class ProfileOptionTest {
  @TempDir Path home;

  private Path file;

  @BeforeEach
  void linkProfile() throws IOException {
    Files.writeString(home.resolve("p"), "secret\n");
    file =
        Files.writeString(
            home.resolve("profile.yaml"),
            "host: db1\nadmin_port: 7081\nusername: anna\npassword_file: p\n");
    Path directory = Files.createDirectories(home.resolve(".config/quorate"));
    Files.createSymbolicLink(directory.resolve("shop.yaml"), file);
  }

  private ProfileOption option(String... words) {
    Map<String, String> variables = Map.of("HOME", home.toString(), "QUORATE_PROFILE", "shop");
    return CommandLine.populateCommand(
        new ProfileOption(variables, home.resolve(".quorate"), true), words);
  }

  private ClientCredentials login(String... words) {
    CredentialOptions login = CommandLine.populateCommand(new CredentialOptions(Map.of()), words);
    return option().credentials(login, null, "db1", 7081);
  }

  @Test
  void aProfileHasTheAddressAndTheLogin() {
    assertThat(option().contact(null)).isEqualTo(new Contact("db1", 9042, 7081));
    assertThat(option("--profile", file.toString()).contact(null).host()).isEqualTo("db1");
    assertThat(login()).isEqualTo(new ClientCredentials("anna", "secret", null, null));
  }

  @Test
  void aCommandThatWritesMuchDataIgnoresTheVariable() {
    Map<String, String> variables = Map.of("HOME", home.toString(), "QUORATE_PROFILE", "shop");
    ProfileOption option = new ProfileOption(variables, home.resolve(".quorate"), false);
    assertThat(option.isChosen(null)).isFalse();
    assertThat(CommandLine.populateCommand(option, "--profile", "shop").isChosen(null)).isTrue();
  }

  @Test
  void theHostOfCqlshComesAfterAProfileAndALocalCluster() throws IOException {
    Map<String, String> variables = Map.of("HOME", home.toString(), "CQLSH_HOST", "db9");
    ProfileOption option = new ProfileOption(variables, home.resolve(".quorate"), true);
    assertThat(option.cqlshVariable("CQLSH_HOST", null)).isEqualTo("db9");
    assertThat(option.cqlshVariable("CQLSH_HOST", home)).isNull();
    ProfileOption named = new ProfileOption(variables, home.resolve(".quorate"), true);
    CommandLine.populateCommand(named, "--profile", "shop");
    assertThat(named.cqlshVariable("CQLSH_HOST", null)).isNull();
    Files.createFile(
        Files.createDirectories(home.resolve(".quorate/node1")).resolve("quorate.yaml"));
    assertThat(option.cqlshVariable("CQLSH_HOST", null)).isNull();
  }

  @Test
  void optionsComeBeforeAProfile() {
    assertThat(login("-u", "ben", "-pw", "b"))
        .isEqualTo(new ClientCredentials("ben", "b", null, null));
    assertThatThrownBy(() -> login("-u", "ben")).hasMessageContaining("password of ben is missing");
    assertThat(option().isChosen(home)).isFalse();
    assertThatThrownBy(() -> option("--profile", "shop").contact(home))
        .hasMessageContaining("give only one");
  }

  @Test
  void aPasswordInAVariableComesBeforeAProfile() throws IOException {
    Path other = Files.writeString(home.resolve("other"), "mine\n");
    for (Map<String, String> variables :
        List.of(
            Map.of("QUORATE_PASSWORD", "mine"),
            Map.of("QUORATE_PASSWORD_FILE", other.toString()))) {
      assertThat(option().credentials(new CredentialOptions(variables), null, "db1", 7081))
          .isEqualTo(new ClientCredentials("anna", "mine", null, null));
    }
  }

  @Test
  void aProfileInTheVariableGivesItsPasswordToNoOtherHost() {
    CredentialOptions login = new CredentialOptions(Map.of());
    assertThatThrownBy(() -> option().credentials(login, null, "db2", 7081))
        .hasMessageStartingWith("db2 is not the host of QUORATE_PROFILE");
    List<InetSocketAddress> both =
        List.of(
            InetSocketAddress.createUnresolved("db1", 9042),
            InetSocketAddress.createUnresolved("db2", 9042));
    assertThatThrownBy(() -> option().credentials(login, both)).hasMessageStartingWith("db2 ");
    assertThat(option("--profile", "shop").credentials(login, both).password()).isEqualTo("secret");
    // bench uses the same options for the server of --against.
    assertThat(login.resolve(LocalLogin.NONE)).isEqualTo(ClientCredentials.NONE);
  }

  @Test
  void aProfileHasThePortOfAllContactPoints() throws IOException {
    Files.writeString(file, "host: '::1'\nnative_transport_port: 9043\n");
    assertThat(option().contactPoints(List.of()))
        .containsExactly(new InetSocketAddress("::1", 9043));
    assertThat(option().contactPoints(List.of("10.0.0.2", "10.0.0.3:9")))
        .containsExactly(
            new InetSocketAddress("10.0.0.2", 9043), new InetSocketAddress("10.0.0.3", 9));
  }

  /** Returns the option on a server whose node has the password "secret". */
  private ProfileOption onServer(String... words) throws IOException {
    String yaml = "data_directory: data\nallow_anonymous: false\nsuperuser_password_file: p\n";
    Path config = Files.writeString(home.resolve("quorate.yaml"), yaml);
    Map<String, String> variables = Map.of("QUORATE_CONFIG", config.toString());
    return CommandLine.populateCommand(
        new ProfileOption(variables, home.resolve(".quorate"), true), words);
  }

  @Test
  void theLoginOfAServerIsUsedOnlyIfNothingElseNamesACluster() throws IOException {
    CredentialOptions login = new CredentialOptions(Map.of());
    assertThat(onServer().credentials(login, null, "127.0.0.1", 7080).password())
        .isEqualTo("secret");
    assertThat(onServer().installedNode()).isPresent();

    assertThat(onServer().credentials(login, home, "127.0.0.1", 7080))
        .isEqualTo(ClientCredentials.NONE);
    assertThat(onServer("--profile", file.toString()).installedNode()).isEmpty();

    Path node = Files.createDirectories(home.resolve(".quorate/node1"));
    Files.writeString(node.resolve("quorate.yaml"), "data_directory: data\n");
    assertThat(onServer().credentials(login, null, "127.0.0.1", 7080))
        .isEqualTo(ClientCredentials.NONE);
    assertThat(onServer().installedNode()).isEmpty();
  }

  @Test
  void theLoginOfALocalClusterIsNotSentToAFurtherContactPoint() throws IOException {
    Path node = Files.createDirectories(home.resolve(".quorate/node1"));
    Path yaml =
        Files.writeString(
            node.resolve("quorate.yaml"),
            "data_directory: data\nallow_anonymous: false\nsuperuser_password_file: ../../p\n");
    // A node counts as running if a process has its configuration as an argument.
    Process running = new ProcessBuilder("sh", "-c", "read line", yaml.toString()).start();
    try {
      Files.writeString(node.resolve("pid"), Long.toString(running.pid()));
      ProfileOption option = new ProfileOption(Map.of(), home.resolve(".quorate"), false);
      CredentialOptions login = new CredentialOptions(Map.of());
      assertThat(option.credentials(login, option.contactPoints(List.of("127.0.0.1"))).password())
          .isEqualTo("secret");
      assertThat(option.credentials(login, option.contactPoints(List.of("127.0.0.1", "10.0.0.9"))))
          .isEqualTo(ClientCredentials.NONE);
    } finally {
      running.destroy();
    }
  }

  @Test
  void migrateTakesAProfileButNotTheNodeOfAServer() {
    Map.of("migrate", false, "shell", true, "nodetool", true)
        .forEach((name, mayUse) -> {
          CommandLine command = Quorate.commandLine(name).getSubcommands().get(name);
          assertThat(profiles(command.getCommandSpec()).map(each -> each.mayUseInstalled(null)))
              .as(name)
              .containsExactly(mayUse);
        });
  }

  private static Stream<ProfileOption> profiles(CommandSpec spec) {
    return spec.userObject() instanceof ProfileOption option
        ? Stream.of(option)
        : spec.mixins().values().stream().flatMap(ProfileOptionTest::profiles);
  }

  @Test
  void aWrongProfileIsRefusedAndNotQuoted() throws IOException {
    assertThatThrownBy(() -> option("--profile", "shpo").contact(null))
        .hasMessageEndingWith("shpo.yaml does not exist");
    for (String text :
        List.of(
            "secret",
            "host: a\npassword: secret",
            "host: [secret",
            "username: secret",
            "host: a\nadmin_port: secret")) {
      Files.writeString(file, text);
      assertThatThrownBy(() -> option().contact(null))
          .isInstanceOf(CommandFailed.class)
          .hasMessageContaining("shop.yaml: ")
          .hasMessageNotContaining("secret");
    }
  }
}
