package io.quorate.tools.migrate;

import io.quorate.client.ConnectionException;
import io.quorate.client.ServerException;
import io.quorate.client.SessionBuilder;
import io.quorate.migrate.schema.ChosenTables;
import io.quorate.migrate.schema.MigratedCluster;
import io.quorate.migrate.schema.MigrationPlan;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.ErrorText;
import io.quorate.tools.cli.HostPort;
import io.quorate.tools.cluster.Contact;
import io.quorate.tools.cluster.CredentialOptions;
import io.quorate.tools.cluster.ProfileOption;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that {@code migrate} and its subcommands share. */
final class MigrateOptions {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);

  /** A login checks a bcrypt hash, which can take many seconds in a busy cluster. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);

  @Option(
      names = "--from",
      split = ",",
      paramLabel = "HOST[:PORT]",
      scope = ScopeType.INHERIT,
      description = "source nodes, which are only read")
  List<String> from = new ArrayList<>();

  @Option(
      names = "--to",
      split = ",",
      paramLabel = "HOST[:PORT]",
      scope = ScopeType.INHERIT,
      description = "target nodes (default: " + Contact.DEFAULT + ")")
  List<String> to = new ArrayList<>();

  @Mixin FileOptions files = new FileOptions();
  @Mixin private SourceLogin sourceLogin = new SourceLogin();
  @Mixin private ProfileOption targetProfile = ProfileOption.withoutInstalledNode();
  @Mixin private CredentialOptions targetLogin = new CredentialOptions();

  @Option(
      names = "--only",
      split = ",",
      paramLabel = "KEYSPACE[.TABLE]",
      scope = ScopeType.INHERIT,
      description = "only these keyspaces and tables (default: all non-system ones)")
  List<String> only = new ArrayList<>();

  @Option(
      names = "--datacenter",
      paramLabel = "OLD=NEW",
      scope = ScopeType.INHERIT,
      description = "rename a data centre in the target; OLD= omits it")
  private Map<String, String> datacenters = new HashMap<>();

  @Option(
      names = "--no-roles",
      scope = ScopeType.INHERIT,
      description = "skip roles, passwords and permissions")
  private boolean skipsRoles;

  @Option(
      names = "--accept",
      split = ",",
      paramLabel = "NAME",
      scope = ScopeType.INHERIT,
      description = "reported items that you can do without, or 'all'")
  private List<String> accepted = new ArrayList<>();

  @Option(
      names = "--from-consistency",
      paramLabel = "LEVEL",
      scope = ScopeType.INHERIT,
      description = "consistency level for the source (default: ${DEFAULT-VALUE})")
  ConsistencyLevel sourceLevel = ConsistencyLevel.QUORUM;

  @Option(
      names = "--consistency",
      paramLabel = "LEVEL",
      scope = ScopeType.INHERIT,
      description = "consistency level for the target (default: ${DEFAULT-VALUE})")
  ConsistencyLevel targetLevel = ConsistencyLevel.QUORUM;

  @Option(
      names = "--parallel",
      paramLabel = "N",
      scope = ScopeType.INHERIT,
      description = "token ranges to read concurrently (default: ${DEFAULT-VALUE})")
  int parallelism = 4;

  @Option(
      names = "--rate",
      paramLabel = "MIB",
      scope = ScopeType.INHERIT,
      description = "source read limit in MiB/s; 0 for no limit (default: ${DEFAULT-VALUE})")
  double rateMebibytes = 32;

  @Option(
      names = "--state",
      paramLabel = "DIRECTORY",
      scope = ScopeType.INHERIT,
      description = "directory for checkpoints and the report (default: ${DEFAULT-VALUE})")
  Path state = Path.of("quorate-migration");

  @Option(
      names = "--json",
      scope = ScopeType.INHERIT,
      description = "print each result as a line of JSON")
  boolean isJson;

  void check() {
    files.check();
    if (parallelism < 1 || parallelism > 256) {
      throw new CommandFailed("--parallel takes a number from 1 to 256");
    }
    if (!(rateMebibytes >= 0)) {
      throw new CommandFailed("--rate takes 0 or more MiB");
    }
  }

  long bytesPerSecond() {
    return (long) (rateMebibytes * (1 << 20));
  }

  ChosenTables chosen() {
    return new ChosenTables(only);
  }

  boolean movesRoles() {
    return !skipsRoles;
  }

  boolean accepts(String name) {
    return accepted.contains(name) || accepted.contains("all");
  }

  /** Returns whether {@code --accept} has this very name. */
  boolean waives(String name) {
    return accepted.contains(name);
  }

  MigrationPlan plan(MigratedCluster source, MigratedCluster target) {
    return new MigrationPlan(source, target, chosen(), datacenters);
  }

  ClusterLink connectToSource() {
    if (from.isEmpty()) {
      throw new CommandFailed("name the source: --from HOST, or --files DIRECTORY");
    }
    return connect(
        "the source",
        sourceLogin.resolve(),
        sourceLogin.hasCertificate(),
        HostPort.parse(from, Contact.NATIVE_PORT));
  }

  ClusterLink connectToTarget() {
    List<InetSocketAddress> nodes = targetProfile.contactPoints(to);
    ClientCredentials login = targetProfile.credentials(targetLogin, nodes);
    return connect("the target", login, targetProfile.hasCertificate(targetLogin), nodes);
  }

  private static ClusterLink connect(
      String side, ClientCredentials login, boolean hasCertificate, List<InetSocketAddress> nodes) {
    SessionBuilder builder =
        login
            .session()
            .batchWorkload()
            .requestTimeout(REQUEST_TIMEOUT)
            .connectTimeout(CONNECT_TIMEOUT);
    nodes.forEach(builder::contactPoint);
    try {
      return new ClusterLink(side, builder.build(), login, hasCertificate);
    } catch (ServerException | ConnectionException e) {
      throw new CommandFailed(side + ": " + ErrorText.describe(e), e);
    }
  }
}
