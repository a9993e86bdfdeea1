package io.quorate.tools;

import io.quorate.tools.cluster.Contact;
import io.quorate.tools.cluster.InstalledNode;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * The option {@code --profile}. Chooses between a {@link Profile} and the nodes of this machine.
 * The parameter {@code dir} of the methods is the value of {@code --dir}.
 */
public final class ProfileOption {
  @Option(
      names = "--profile",
      paramLabel = "NAME",
      scope = ScopeType.INHERIT,
      description =
          "the cluster and the login in ~/.config/quorate/NAME.yaml, or in a file whose name ends"
              + " with .yaml (or QUORATE_PROFILE)")
  private @Nullable String name;

  private final Map<String, String> variables;

  public ProfileOption() {
    this(System.getenv());
  }

  ProfileOption(Map<String, String> variables) {
    this.variables = variables;
  }

  public boolean isChosen(@Nullable Path dir) {
    return profile(dir) != null;
  }

  /** Returns the node to contact if the user names none. */
  public Contact contact(@Nullable Path dir) {
    Profile profile = profile(dir);
    if (profile != null) {
      return profile.contact();
    }
    return mayUseInstalled(dir) ? InstalledNode.contactOr(Contact.of(null)) : Contact.of(dir);
  }

  /** A cluster of {@code quorate up} must not get the password of this server's node. */
  private static boolean mayUseInstalled(@Nullable Path dir) {
    return dir == null && !Contact.hasDefaultCluster();
  }

  /** Returns the credentials for a port. Options and variables take precedence over a profile. */
  public ClientCredentials credentials(
      CredentialOptions login, @Nullable Path dir, String host, int port) {
    Profile profile = profile(dir);
    if (profile != null) {
      return login.resolve(profile);
    }
    return login.resolve(
        mayUseInstalled(dir)
            ? InstalledNode.loginIfInstalled(host, port)
            : Contact.loginAt(dir, host, port));
  }

  private @Nullable Profile profile(@Nullable Path dir) {
    if (dir != null && name != null) {
      throw new CommandFailed("--dir and --profile both name a cluster: give only one");
    }
    String chosen = name == null ? variables.getOrDefault("QUORATE_PROFILE", "") : name;
    if (dir != null || (name == null && chosen.isEmpty())) {
      return null;
    }
    return Profile.read(
        chosen.endsWith(".yaml") ? Path.of(chosen) : directory().resolve(chosen + ".yaml"));
  }

  private Path directory() {
    String configured = variables.getOrDefault("XDG_CONFIG_HOME", "");
    String home = variables.getOrDefault("HOME", System.getProperty("user.home", "."));
    return (configured.isEmpty() ? Path.of(home, ".config") : Path.of(configured))
        .resolve("quorate");
  }
}
