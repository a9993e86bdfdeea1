package io.quorate.tools.cluster;

import io.quorate.environment.Endpoint;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.HostPort;
import io.quorate.tools.cli.LocalLogin;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
          "use the cluster and login in ~/.config/quorate/NAME.yaml, or in the given .yaml"
              + " file (or QUORATE_PROFILE, except for bench and migrate)")
  private @Nullable String name;

  private final Map<String, String> variables;
  private final Path defaultDirectory;
  private final boolean findsInstalledNode;

  public ProfileOption() {
    this(System.getenv(), Contact.DEFAULT_DIRECTORY, true);
  }

  ProfileOption(Map<String, String> variables, Path defaultDirectory, boolean findsInstalledNode) {
    this.variables = variables;
    this.defaultDirectory = defaultDirectory;
    this.findsInstalledNode = findsInstalledNode;
  }

  /**
   * For commands that write much data. They must not reach a server's node by default, or through a
   * forgotten {@code QUORATE_PROFILE}.
   */
  public static ProfileOption withoutInstalledNode() {
    return new ProfileOption(System.getenv(), Contact.DEFAULT_DIRECTORY, false);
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
    Contact usual = Contact.of(dir);
    return mayUseInstalled(dir) ? InstalledNode.contactOr(variables, usual) : usual;
  }

  /** Returns the CQL ports of the given hosts, or else that of the {@link #contact}. */
  public List<InetSocketAddress> contactPoints(List<String> hosts) {
    if (hosts.isEmpty()) {
      Contact contact = contact(null);
      return contactPoints(List.of(new Endpoint(contact.host(), contact.nativePort()).toString()));
    }
    return HostPort.parse(hosts, usualNativePort(null));
  }

  /** Returns the CQL port of a host that the user names without a port. */
  public int usualNativePort(@Nullable Path dir) {
    return isChosen(dir) ? contact(dir).nativePort() : Contact.NATIVE_PORT;
  }

  /**
   * Returns {@code CQLSH_HOST} or {@code CQLSH_PORT}; null if it is not set. Such a variable may be
   * meant for another cluster, so a profile and a cluster of {@code quorate up} come before it.
   */
  public @Nullable String cqlshVariable(String variable, @Nullable Path dir) {
    String value = variables.getOrDefault(variable, "");
    return value.isEmpty() || !mayUseInstalled(dir) ? null : value;
  }

  /** Returns the node of this server, if it is the {@link #contact}. */
  public Optional<InstalledNode> installedNode() {
    return mayUseInstalled(null) ? InstalledNode.find(variables) : Optional.empty();
  }

  /** A cluster of {@code quorate up} must not get the password of this server's node. */
  public boolean mayUseInstalled(@Nullable Path dir) {
    return findsInstalledNode
        && dir == null
        && !Contact.hasCluster(defaultDirectory)
        && !isChosen(null);
  }

  /** Returns the credentials for a port. Options and variables take precedence over a profile. */
  public ClientCredentials credentials(
      CredentialOptions login, @Nullable Path dir, String host, int port) {
    Profile profile = profile(dir);
    if (profile != null) {
      return resolve(login, profile, List.of(host));
    }
    return login.resolve(
        mayUseInstalled(dir)
            ? InstalledNode.loginIfInstalled(variables, host, port)
            : Contact.loginAt(dir, host, port));
  }

  /** Returns the credentials for a session, which sends them to all its contact points. */
  public ClientCredentials credentials(CredentialOptions login, List<InetSocketAddress> nodes) {
    Profile profile = profile(null);
    return profile == null
        ? login.resolve(Contact.loginAt(defaultDirectory, nodes))
        : resolve(login, profile, nodes.stream().map(InetSocketAddress::getHostString).toList());
  }

  /** Returns whether the options or the profile name a certificate of the client. */
  public boolean hasCertificate(CredentialOptions login) {
    Profile profile = profile(null);
    return (profile == null ? login : login.with(profile)).hasCertificate();
  }

  /**
   * A user may have forgotten the variable, and name a host of another cluster. Only the profile's
   * own authority proves that a further host belongs to its cluster.
   */
  private ClientCredentials resolve(CredentialOptions login, Profile profile, List<String> hosts) {
    boolean isProven = profile.caFile() != null && !login.hasAuthority();
    boolean sendsPassword = profile.passwordFile() != null && !login.namesLogin();
    if (name == null && sendsPassword && !isProven) {
      for (String host : hosts) {
        if (!Contact.isSameHost(host, profile.contact().host())) {
          throw new CommandFailed(
              host
                  + " is not the host of QUORATE_PROFILE, so it does not get that password: add"
                  + " --profile or -u, or unset the variable");
        }
      }
    }
    return login.with(profile).resolve(LocalLogin.NONE);
  }

  private @Nullable Profile profile(@Nullable Path dir) {
    if (dir != null && name != null) {
      throw new CommandFailed("--dir and --profile both name a cluster: give only one");
    }
    String usual = findsInstalledNode ? variables.getOrDefault("QUORATE_PROFILE", "") : "";
    String chosen = name == null ? usual : name;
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
