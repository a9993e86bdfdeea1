package io.quorate.tools.drill;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.NodeStatus;
import io.quorate.admin.api.ClusterAnswers.Status;
import io.quorate.admin.api.Json;
import io.quorate.admin.api.Json.Inline;
import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.RestoreAnswers;
import io.quorate.admin.api.RestoreAnswers.Backdated;
import io.quorate.admin.api.SnapshotAnswers;
import io.quorate.admin.api.SnapshotAnswers.BackupManifest;
import io.quorate.admin.api.SnapshotAnswers.BackupStatus;
import io.quorate.admin.api.SnapshotAnswers.Backups;
import io.quorate.admin.api.SnapshotAnswers.FoundBackup;
import io.quorate.admin.api.SnapshotAnswers.ListedBackup;
import io.quorate.client.ConnectionException;
import io.quorate.client.ServerException;
import io.quorate.client.Session;
import io.quorate.cql.request.BackdatedWrites;
import io.quorate.environment.Bucket;
import io.quorate.environment.encrypted.KeySource;
import io.quorate.node.config.NodeConfig;
import io.quorate.protocol.types.Identifiers;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.HostPort;
import io.quorate.tools.cli.OutputOption;
import io.quorate.tools.cli.QuorateCommand;
import io.quorate.tools.cli.TextTable;
import io.quorate.tools.cli.TimeSpan;
import io.quorate.tools.cluster.Contact;
import io.quorate.tools.cluster.CredentialOptions;
import io.quorate.tools.cluster.LocalCluster;
import io.quorate.tools.cluster.NodeDirectory;
import io.quorate.tools.cluster.ProfileOption;
import io.quorate.tools.nodetool.BackupLease;
import io.quorate.tools.nodetool.ClusterRestore;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate drill restore}. */
@Command(
    name = "restore",
    sortOptions = false,
    description = {
      "Restores the newest backup into a temporary local node, and compares it with the"
          + " running cluster.",
      "Reports the restore time and any differences, and fails if rows older than the"
          + " backup are missing. Changes no data in the running cluster, whose metrics"
          + " record the last successful drill."
    })
public final class RestoreDrillCommand extends QuorateCommand {
  private static final Duration START_LIMIT = Duration.ofSeconds(60);
  private static final Duration RETRY = Duration.ofHours(1);
  private static final int ANSWER_MILLIS = 600_000;
  private static final int FIRST_BACKUP_SECONDS = 600;

  private static final int ADMIN_PORT = 7080;

  @Parameters(
      arity = "0..1",
      paramLabel = "HOST",
      description = "a node of the running cluster (default: " + Contact.DEFAULT_OR_INSTALLED + ")")
  private @Nullable String host;

  @Option(
      names = {"-h", "--host"},
      paramLabel = "HOST",
      description = "the same, as in nodetool")
  private @Nullable String hostOption;

  @Option(names = "--backup", paramLabel = "NAME", description = "(default: the newest)")
  private @Nullable String wanted;

  @Option(
      names = "--from",
      paramLabel = "DIR",
      description =
          "where this machine finds the backups (default: the backup_directory or the bucket of the node)")
  private @Nullable Path from;

  @Option(
      names = "--s3-credentials-file",
      paramLabel = "FILE",
      description = "credentials for the bucket (default: those of the environment or the machine)")
  private @Nullable Path credentialsFile;

  @Option(
      names = "--s3-ca-file",
      paramLabel = "FILE",
      description = "the CAs of the store's certificate (default: those of the JDK)")
  private @Nullable Path caFile;

  @Option(
      names = "--every",
      paramLabel = "TIME",
      converter = TimeSpan.class,
      description = "keep running, and repeat the drill at this interval, such as 7d")
  private @Nullable Long everySeconds;

  @Option(
      names = "--heap",
      description = "maximum heap of the temporary node (default: ${DEFAULT-VALUE})")
  private String heap = "1g";

  @Option(names = "--key-file", paramLabel = "FILE", description = "keys of an encrypted backup")
  private @Nullable Path keyFile;

  @Option(names = "--key-command", paramLabel = "COMMAND", description = "prints these keys")
  private @Nullable String keyCommand;

  @Option(names = "--address", description = "address of the new node (default: a free one)")
  private @Nullable String address;

  @Mixin private OutputOption output = new OutputOption();

  @Mixin private ProfileOption profile = new ProfileOption();

  @Mixin private CredentialOptions login = new CredentialOptions();

  /** The new node of the drill in progress. */
  private @Nullable LocalCluster scratch;

  /** True if the present drill cannot judge some old rows that differ. */
  private boolean isUndecided;

  /**
   * A backup of the running cluster.
   *
   * @param place the settings with which a node finds it; null stands for the default
   * @param tables their names with the keyspace
   */
  private record Backup(
      String name, Map<String, @Nullable String> place, long createdMillis, List<String> tables) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    require(host == null || hostOption == null, "name the host only once");
    host = host == null ? hostOption : host;
    Runtime.getRuntime().addShutdownHook(new Thread(this::deleteScratch, "end the drill"));
    if (everySeconds == null) {
      return drill();
    }
    // A drill that fails does not end the series. It is not recorded, so an alert follows.
    PrintWriter progress = err();
    while (true) {
      Duration pause = Duration.ofSeconds(everySeconds);
      try {
        drill();
      } catch (CommandFailed
          | IOException
          | UncheckedIOException
          | ConnectionException
          | ServerException failure) {
        progress.println("the drill has failed: " + failure.getMessage());
        pause = pause.compareTo(RETRY) < 0 ? pause : RETRY;
      }
      progress.println(
          "next drill at " + Instant.now().plus(pause).truncatedTo(ChronoUnit.SECONDS));
      Thread.sleep(pause);
    }
  }

  private int drill() throws IOException, InterruptedException {
    Contact usual =
        host == null || profile.isChosen(null)
            ? profile.contact(null)
            : new Contact(host, Contact.NATIVE_PORT, ADMIN_PORT);
    Contact contact =
        host == null ? usual : new Contact(host, usual.nativePort(), usual.adminPort());
    ClientCredentials credentials =
        profile.credentials(login, null, contact.host(), contact.adminPort());
    if (host == null) {
      profile.installedNode().ifPresent(installed -> useKeysOf(installed.config()));
    }
    AdminClient live = contact.admin(Duration.ofMillis(ANSWER_MILLIS), credentials);
    awaitFirstBackup(live);
    Backup backup = choose(live);
    if (keyFile == null && keyCommand == null && live.send(NodeAnswers.ENCRYPTION).enabled()) {
      throw new CommandFailed("the backups are encrypted: give --key-file or --key-command");
    }
    PrintWriter progress = err();
    progress.printf(
        "restoring %s of %s into a new node%n",
        backup.name(), Instant.ofEpochMilli(backup.createdMillis()));
    LocalCluster cluster = newScratch();
    try (BackupLease _ = BackupLease.ifPossible(live, backup.name(), "", progress)) {
      long begun = System.nanoTime();
      cluster.startPrivate(address, settings(backup), START_LIMIT);
      NodeDirectory node = cluster.nodes().getFirst();
      createKeyspaces(live, backup, node);
      new ClusterRestore(node.admin(Duration.ofMillis(ANSWER_MILLIS)), progress)
          .restore(backup.name());
      double seconds = (System.nanoTime() - begun) / 1e9;
      int code = report(backup, seconds, compare(live, node, backup, progress));
      try {
        live.send(SnapshotAnswers.DRILLED);
      } catch (CommandFailed refused) {
        progress.println("the time of this drill is not in the metrics: " + refused.getMessage());
      }
      return code;
    } finally {
      deleteScratch();
    }
  }

  /** On a server, the drill reads the backups as the node does, unless options say otherwise. */
  void useKeysOf(NodeConfig config) {
    Bucket bucket = config.backups().bucket();
    if (credentialsFile == null && bucket != null) {
      credentialsFile = bucket.credentialsFile();
    }
    if (caFile == null && bucket != null) {
      caFile = bucket.caFile();
    }
    if (keyFile == null && keyCommand == null) {
      KeySource keys = config.security().encryptionKeys();
      keyFile = keys instanceof KeySource.InFile source ? source.file() : null;
      keyCommand = keys instanceof KeySource.FromCommand source ? source.command() : null;
    }
  }

  /** A new cluster gets its schedule and its drill at almost the same time. */
  private void awaitFirstBackup(AdminClient live) throws InterruptedException {
    for (int second = 0; wanted == null && second < FIRST_BACKUP_SECONDS; second++) {
      BackupStatus status = live.send(SnapshotAnswers.BACKUP_STATUS);
      boolean isDue =
          status.schedule() != null && status.schedule().nextMillis() <= System.currentTimeMillis();
      if (status.newest() != null || (status.running() == null && !isDue)) {
        return;
      }
      if (second == 0) {
        err().println("waiting for the first backup");
      }
      Thread.sleep(Duration.ofSeconds(1));
    }
  }

  private synchronized LocalCluster newScratch() throws IOException {
    Path directory = Files.createTempDirectory("quorate-drill");
    scratch = new LocalCluster(directory, heap, new PrintWriter(Writer.nullWriter()));
    return scratch;
  }

  /** Also runs when the command is stopped, so that no copy of the rows stays behind. */
  private synchronized void deleteScratch() {
    LocalCluster cluster = scratch;
    scratch = null;
    if (cluster != null) {
      cluster.end();
      cluster.delete();
    }
  }

  private Map<String, String> settings(Backup backup) {
    Map<String, @Nullable String> values = new LinkedHashMap<>(backup.place());
    values.put("encryption_key_file", absolute(keyFile));
    values.put("encryption_key_command", keyCommand);
    values.values().removeIf(Objects::isNull);
    // The values are YAML, where the strings of JSON are valid.
    return values.entrySet().stream()
        .collect(
            Collectors.toMap(
                Map.Entry::getKey, each -> Json.write(Objects.requireNonNull(each.getValue()))));
  }

  /** The new node gets all rows, whichever data centres the keyspaces name. */
  private static void createKeyspaces(AdminClient live, Backup backup, NodeDirectory node) {
    FoundBackup found = live.send(SnapshotAnswers.FIND_BACKUP.with("name", backup.name()));
    try (Session session = connect(node)) {
      for (String keyspace : found.keyspaces()) {
        session.execute(
            "CREATE KEYSPACE "
                + Identifiers.quoteIfNeeded(keyspace)
                + " WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
      }
    }
  }

  private static Session connect(NodeDirectory node) {
    return node.loginAt(node.contact().host(), node.contact().nativePort())
        .credentials()
        .session()
        .contactPoint(node.cqlAddress())
        .requestTimeout(START_LIMIT)
        .build();
  }

  private Backup choose(AdminClient live) {
    Backups found = live.send(SnapshotAnswers.BACKUPS);
    ListedBackup chosen =
        found.backups().stream()
            // The backup of another cluster is chosen only by its name.
            .filter(one -> one.state().matches(wanted == null ? "COMPLETE" : "COMPLETE|UNVERIFIED"))
            .filter(one -> wanted == null ? one.keyspace().isEmpty() : one.backup().equals(wanted))
            .max(Comparator.comparingLong(ListedBackup::createdMillis))
            .orElseThrow(() ->
                new CommandFailed(
                    wanted == null
                        ? "there is no complete backup in "
                            + found.directory()
                            + ": make one with 'nodetool backup'"
                        : "there is no complete backup "
                            + wanted
                            + ": see 'nodetool backup list'"));
    BackupManifest manifest = live.send(SnapshotAnswers.MANIFEST.with("name", chosen.backup()));
    return new Backup(chosen.backup(), place(found), chosen.createdMillis(), manifest.tables());
  }

  private Map<String, @Nullable String> place(Backups found) {
    Map<String, @Nullable String> settings = new LinkedHashMap<>();
    if (from == null && found.directory().startsWith("s3://")) {
      settings.put("backup_s3_url", found.directory());
      settings.put("backup_s3_endpoint", found.s3Endpoint());
      settings.put("backup_s3_region", found.s3Region());
      settings.put("backup_s3_addressing", found.s3Addressing());
      settings.put("backup_s3_ca_file", absolute(caFile));
      settings.put("backup_s3_credentials_file", absolute(credentialsFile));
      return settings;
    }
    Path directory = from == null ? Path.of(found.directory()) : from.toAbsolutePath().normalize();
    if (!Files.isDirectory(directory)) {
      throw new CommandFailed(
          "this machine has no directory "
              + directory
              + ": specify the backup location with --from");
    }
    settings.put("backup_directory", directory.toString());
    return settings;
  }

  private static @Nullable String absolute(@Nullable Path file) {
    return file == null ? null : file.toAbsolutePath().toString();
  }

  private Map<String, RowComparison.Counts> compare(
      AdminClient live, NodeDirectory restored, Backup backup, PrintWriter progress) {
    Status status = live.send(ClusterAnswers.STATUS);
    String nativeAddress = status.self().map(node -> node.nativeAddress().toString()).orElse("");
    long backupMicros =
        TimeUnit.MILLISECONDS.toMicros(backup.createdMillis()) - BackdatedWrites.USUAL_DELAY_MICROS;
    isUndecided = false;
    Map<String, RowComparison.Counts> counts = new LinkedHashMap<>();
    try (Session here =
            live.credentials()
                .session()
                .contactPoint(HostPort.parse(nativeAddress, Contact.NATIVE_PORT))
                .build();
        Session there = connect(restored)) {
      RowComparison comparison =
          new RowComparison(
              here,
              there,
              backupMicros,
              (keyspace, table) -> leastBackdatedMicros(live, status, backup, keyspace, table));
      for (String table : backup.tables()) {
        progress.println("comparing " + table);
        int dot = table.indexOf('.');
        RowComparison.Counts compared =
            comparison.compare(table.substring(0, dot), table.substring(dot + 1));
        if (compared == null) {
          progress.println(table + " is not compared: it was dropped since, or has another key");
        } else {
          counts.put(table, compared);
        }
      }
    }
    return counts;
  }

  /** Any node may have coordinated a write. A node that does not answer may have had any. */
  private long leastBackdatedMicros(
      AdminClient live, Status status, Backup backup, String keyspace, String table) {
    AdminRoute<Backdated> question =
        RestoreAnswers.BACKDATED
            .with("keyspace", keyspace)
            .with("table", table)
            .with("since_millis", backup.createdMillis());
    long least = Long.MAX_VALUE;
    for (NodeStatus node : status.dataNodes()) {
      try {
        AdminClient admin = live.at(node, status, ANSWER_MILLIS).requireNode(node.hostId());
        least = Math.min(least, admin.send(question).leastMicros());
      } catch (CommandFailed unknown) {
        least = Long.MIN_VALUE;
      }
    }
    isUndecided |= least == Long.MIN_VALUE;
    return least;
  }

  /** The output as JSON. */
  private record Result(
      String backup, String created, double restoreSeconds, List<TableResult> tables, long lost) {}

  private record TableResult(String table, @Inline RowComparison.Counts counts) {}

  private int report(Backup backup, double seconds, Map<String, RowComparison.Counts> counts)
      throws IOException {
    long lost = counts.values().stream().mapToLong(RowComparison.Counts::lost).sum();
    long newer = counts.values().stream().mapToLong(RowComparison.Counts::newer).sum();
    PrintWriter out = out();
    if (output.isJson()) {
      List<TableResult> tables = new ArrayList<>();
      counts.forEach((table, one) -> tables.add(new TableResult(table, one)));
      String created = Instant.ofEpochMilli(backup.createdMillis()).toString();
      out.println(Json.write(new Result(backup.name(), created, seconds, tables, lost)));
    } else {
      TextTable table = new TextTable("table", "equal", "newer", "deleted", "backdated", "lost");
      counts.forEach((name, one) ->
          table.row(name, one.equal(), one.newer(), one.deleted(), one.backdated(), one.lost()));
      out.print(table);
      out.println();
      out.printf(
          Locale.ROOT,
          "backup %s was restored in %.1f s. Since then, %s changed.%n",
          backup.name(),
          seconds,
          Amounts.rows(newer));
      long backdated = counts.values().stream().mapToLong(RowComparison.Counts::backdated).sum();
      if (backdated > 0) {
        out.println(
            "not checked: "
                + Amounts.rows(backdated)
                + " with older timestamps, which may have been written after the backup");
      }
    }
    if (lost > 0) {
      throw new CommandFailed(
          "backup "
              + backup.name()
              + " lacks "
              + Amounts.rows(lost)
              + " from before it: make a new backup, and try that one");
    }
    if (isUndecided) {
      throw new CommandFailed(
          "it is unknown whether backup %s should have these rows, because a node is down, or has restarted or imported files since: make a new backup, and try that one"
              .formatted(backup.name()));
    }
    return 0;
  }
}
