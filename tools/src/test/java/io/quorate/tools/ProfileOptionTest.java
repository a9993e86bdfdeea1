package io.quorate.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tools.cluster.Contact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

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
    return CommandLine.populateCommand(new ProfileOption(variables), words);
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
  void optionsComeBeforeAProfile() {
    assertThat(login("-u", "ben", "-pw", "b"))
        .isEqualTo(new ClientCredentials("ben", "b", null, null));
    assertThatThrownBy(() -> login("-u", "ben")).hasMessageContaining("password of ben is missing");
    assertThat(option().isChosen(home)).isFalse();
    assertThatThrownBy(() -> option("--profile", "shop").contact(home))
        .hasMessageContaining("give only one");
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
