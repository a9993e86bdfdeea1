package io.quorate.tools.cluster;

import io.netty.util.NetUtil;
import io.quorate.admin.api.Json;
import io.quorate.environment.real.CertificateAuthority;
import io.quorate.environment.real.PrivateFiles;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.OutputOption;
import io.quorate.tools.cli.QuorateCommand;
import io.quorate.tools.cli.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code quorate init}. Only the owner can enter the new directory.
 *
 * <pre>
 *   password                of the first superuser
 *   profile.yaml            for --profile
 *   certificates/ca.crt     the authority, with its key beside it
 *   10.0.0.1/               the files for /etc/quorate of one server, without that key
 * </pre>
 *
 * <p>The nodes recognise each other by the secret, not by their certificates. So a certificate that
 * expires does not split the cluster.
 */
@Command(
    name = "init",
    sortOptions = false,
    description = {
      "Generates the configuration, secrets and certificates for a production cluster.",
      "Each server gets a directory with the files for its /etc/quorate. The command contacts no"
          + " server, and overwrites nothing."
    },
    footer = {
      "",
      "Example: quorate init shop 10.0.0.1 10.0.0.2 10.0.0.3 --backups s3://my-backups/shop"
    })
public final class InitCommand extends QuorateCommand {
  private static final Pattern NAME = Pattern.compile("\\w[\\w.-]{0,62}");
  private static final Pattern SERVER =
      Pattern.compile("([^,=]+)((?:,\\w[\\w.:-]{0,252}){0,20})(?:=(" + NAME + "))?");

  /** A mistyped address, such as 10.0.1, must not count as a name. */
  private static final Pattern HOST = Pattern.compile("(?![\\d.]+$)\\w[\\w.-]{0,252}");

  private static final int RACKS = 3;
  private static final int SECRET_BYTES = 32;
  private static final int MAX_CREDENTIALS_BYTES = 64 << 10;
  private static final String CREDENTIALS = "s3-credentials";

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "the cluster name, which cannot be changed later")
  private String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..1000",
      paramLabel = "SERVER",
      description =
          "HOST[,HOST...][=RACK]: a server's name or IP address, additional certificate names,"
              + " and rack (default: rack1 to rack3, in turn)")
  private List<String> given = new ArrayList<>();

  @Option(
      names = "--backups",
      required = true,
      paramLabel = "PLACE",
      description = "s3://BUCKET/FOLDER, or a directory that all servers share")
  private String backups = "";

  @Option(
      names = "--s3-credentials-file",
      paramLabel = "FILE",
      description = "copied to each server (default: use the machine's IAM role)")
  private @Nullable Path credentialsFile;

  @Option(names = "--heap", description = "maximum heap per node (default: 25%% of memory)")
  private String heap = "25%";

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "a quorate.yaml setting for all nodes, such as datacenter=eu; may be repeated")
  private Map<String, String> overrides = new LinkedHashMap<>();

  @Option(names = "--dir", description = "output directory, which must not exist (default: NAME)")
  private @Nullable Path dir;

  @Mixin private OutputOption output = new OutputOption();

  /** Looks up the addresses of a host. */
  interface Dns {
    InetAddress[] addresses(String host) throws UnknownHostException;
  }

  private final Dns dns;

  public InitCommand() {
    this(InetAddress::getAllByName);
  }

  InitCommand(Dns dns) {
    this.dns = dns;
  }

  /**
   * @param names further names and addresses under which clients reach the server
   * @param host the name by which the user has given the server; null if that was its address
   */
  private record Server(String address, List<String> names, String rack, @Nullable String host) {
    String directory() {
      return host == null ? fileName() : host;
    }

    /** As in {@code quorate certificates}, which renews the certificate. */
    String fileName() {
      return address.replaceAll("[^\\w.-]+", "_");
    }
  }

  /** The output as JSON. */
  private record Written(String directory, List<WrittenServer> servers) {}

  private record WrittenServer(String address, String rack, boolean seed, String directory) {}

  @Override
  public Integer call() throws IOException {
    require(NAME.matcher(name).matches(), "NAME takes letters, digits, '.', '_' and '-'");
    require(
        !NetUtil.isValidIpV4Address(name), "the first argument is the cluster name, not a server");
    require(
        heap.matches("[1-9]\\d{0,5}[mMgG]|[1-9]\\d?%"),
        "--heap takes a size such as 4g or 512m, or a share such as 25%");
    require(
        backups.startsWith("s3://") || backups.startsWith("/"),
        "--backups takes s3://BUCKET/FOLDER, or the absolute path of a shared directory");
    require(
        credentialsFile == null || backups.startsWith("s3://"),
        "--s3-credentials-file needs --backups s3://BUCKET/FOLDER");
    Path directory = dir == null ? Path.of(name) : dir;
    List<Server> servers = servers();
    List<Server> seeds = seeds(servers);
    Map<Server, String> yamls = new LinkedHashMap<>();
    servers.forEach(server -> yamls.put(server, yaml(server, seeds)));
    List<Contact> contacts =
        yamls.values().stream()
            .map(yaml -> InstalledNode.parse(Path.of("quorate.yaml"), yaml).contact())
            .toList();
    if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
      throw new CommandFailed(
          directory + " exists, and may contain a cluster's keys: choose another --dir");
    }
    write(directory, yamls, contacts.getFirst());
    report(directory, servers, seeds);
    return 0;
  }

  private List<Server> servers() {
    Map<String, Server> servers = new LinkedHashMap<>();
    for (String text : given) {
      Matcher parts = SERVER.matcher(text);
      String first = parts.matches() ? parts.group(1) : "";
      InetAddress parsed = NetUtil.createInetAddressFromIpAddressString(first);
      require(
          parsed == null ? HOST.matcher(first).matches() : !parsed.isAnyLocalAddress(),
          "'" + text + "' is not a server, such as db1, 10.0.0.1 or 10.0.0.1,db1=rack1");
      String host = parsed == null ? first : null;
      String address = NetUtil.toAddressString(parsed == null ? lookUp(first) : parsed);
      List<String> names =
          Stream.concat(Stream.ofNullable(host), Stream.of(parts.group(2).split(",")))
              .filter(each -> !each.isEmpty())
              .toList();
      String rack =
          Objects.requireNonNullElse(parts.group(3), "rack" + (servers.size() % RACKS + 1));
      require(
          servers.put(address, new Server(address, names, rack, host)) == null,
          address + " is named twice");
    }
    return List.copyOf(servers.values());
  }

  /** Drivers connect to the IP addresses of the nodes, so the certificates must have them. */
  private InetAddress lookUp(String host) {
    String advice = ": give the server's address too, as in 10.0.0.1," + host;
    List<InetAddress> all;
    try {
      all = Stream.of(dns.addresses(host)).distinct().toList();
    } catch (UnknownHostException e) {
      throw new CommandFailed("this machine finds no address for " + host + advice, e);
    }
    List<InetAddress> version4 = all.stream().filter(Inet4Address.class::isInstance).toList();
    List<InetAddress> found = version4.isEmpty() ? all : version4;
    InetAddress first = found.getFirst();
    if (found.size() > 1) {
      throw new CommandFailed(host + " has several addresses" + advice);
    } else if (first.isLoopbackAddress() || first.isAnyLocalAddress()) {
      throw new CommandFailed(
          "%s is %s here, which no other machine reaches%s"
              .formatted(host, first.getHostAddress(), advice));
    }
    return first;
  }

  /** Returns three servers, in as many racks as possible. */
  private static List<Server> seeds(List<Server> servers) {
    Map<String, Server> firstOfRack = new LinkedHashMap<>();
    servers.forEach(server -> firstOfRack.putIfAbsent(server.rack(), server));
    return Stream.concat(firstOfRack.values().stream(), servers.stream())
        .distinct()
        .limit(RACKS)
        .toList();
  }

  /** The strings and lists of JSON are valid YAML. */
  private String yaml(Server server, List<Server> seeds) {
    Map<String, String> keys = new LinkedHashMap<>();
    keys.put("cluster_name", Json.write(name));
    keys.put("datacenter", "datacenter1");
    keys.put("rack", Json.write(server.rack()));
    keys.put("listen_address", Json.write(server.address()));
    String port = overrides.getOrDefault("internode_port", "7000");
    keys.put(
        "seeds", Json.write(seeds.stream().map(seed -> withPort(seed.address(), port)).toList()));
    List<String> hostNames = server.names().stream().filter(host -> !host.contains(":")).toList();
    if (!hostNames.isEmpty()) {
      keys.put("admin_host_names", Json.write(hostNames));
    }
    keys.put("data_directory", "/var/lib/quorate/data");
    keys.put("audit_directory", "/var/lib/quorate/audit");
    keys.put("backup_directory", "/var/lib/quorate/backups");
    keys.put(backups.startsWith("/") ? "backup_directory" : "backup_s3_url", Json.write(backups));
    if (credentialsFile != null) {
      keys.put("backup_s3_credentials_file", CREDENTIALS);
    }
    keys.put("allow_anonymous", "false");
    keys.put("superuser_password_file", "password");
    keys.put("cluster_secret_file", "secret");
    keys.put("tls_certificate_file", "node-" + server.fileName() + ".crt");
    keys.put("tls_key_file", "node-" + server.fileName() + ".key");
    keys.put("tls_client_ca_file", "ca.crt");
    keys.put("client_tls", "required");
    keys.put("admin_tls", "required");
    keys.put("internode_tls", "required");
    for (String key : List.of("cluster_name", "rack", "listen_address")) {
      require(
          !overrides.containsKey(key),
          "--set cannot change " + key + ": it comes from the arguments");
    }
    keys.putAll(overrides);
    StringBuilder text =
        new StringBuilder(
            "# Written by quorate init. The guide's page configure.md has all keys.\n");
    keys.forEach((key, value) -> text.append(key).append(": ").append(value).append('\n'));
    return text.toString();
  }

  private static String withPort(String address, String port) {
    return (address.contains(":") ? "[" + address + "]" : address) + ":" + port;
  }

  private void write(Path directory, Map<Server, String> yamls, Contact first) throws IOException {
    String credentials = credentials();
    Files.createDirectories(Objects.requireNonNull(directory.toAbsolutePath().getParent()));
    PrivateFiles.close(Files.createDirectory(directory));
    create(directory.resolve(".gitignore"), "*\n");
    Path certificates = directory.resolve("certificates");
    PrivateFiles.createDirectories(certificates);
    CertificateAuthority authority = CertificateAuthority.in(certificates);
    String secret = ClusterSecrets.random(SECRET_BYTES);
    String password = ClusterSecrets.random(ClusterSecrets.PASSWORD_BYTES);
    create(directory.resolve("password"), password);
    create(
        directory.resolve("profile.yaml"),
        """
        host: %s
        native_transport_port: %d
        admin_port: %d
        ca_file: certificates/ca.crt
        username: admin
        password_file: password
        """
            .formatted(Json.write(first.host()), first.nativePort(), first.adminPort()));
    for (Map.Entry<Server, String> each : yamls.entrySet()) {
      Server server = each.getKey();
      Path own = directory.resolve(server.directory());
      PrivateFiles.createDirectories(own);
      create(own.resolve("quorate.yaml"), each.getValue());
      create(own.resolve("quorate.env"), "QUORATE_HEAP=" + heap + "\n");
      create(own.resolve("secret"), secret);
      create(own.resolve("password"), password);
      if (credentials != null) {
        create(own.resolve(CREDENTIALS), credentials);
      }
      Files.copy(certificates.resolve("ca.crt"), own.resolve("ca.crt"));
      List<String> hosts =
          Stream.concat(Stream.of(server.address()), server.names().stream()).toList();
      authority.node(hosts, ClusterSecrets.VALIDITY).write(own, "node-" + server.fileName());
    }
  }

  private @Nullable String credentials() throws IOException {
    if (credentialsFile == null) {
      return null;
    }
    String text =
        Files.size(credentialsFile) <= MAX_CREDENTIALS_BYTES
            ? Files.readString(credentialsFile)
            : "";
    // The servers must not get the other keys in somebody's ~/.aws/credentials.
    List<String> profiles =
        text.lines().map(String::strip).filter(line -> line.startsWith("[")).toList();
    if (!profiles.equals(List.of("[default]"))) {
      throw new CommandFailed(
          credentialsFile
              + " must have the format of ~/.aws/credentials, with only the profile [default]");
    }
    return text;
  }

  private static void create(Path file, String text) throws IOException {
    PrivateFiles.createFile(file);
    Files.writeString(file, text);
  }

  private void report(Path directory, List<Server> servers, List<Server> seeds) {
    List<WrittenServer> written =
        servers.stream()
            .map(server ->
                new WrittenServer(
                    server.address(),
                    server.rack(),
                    seeds.contains(server),
                    directory.resolve(server.directory()).toString()))
            .toList();
    PrintWriter out = out();
    if (output.isJson()) {
      out.println(Json.write(new Written(directory.toString(), written)));
    } else {
      TextTable table = new TextTable("server", "rack", "seed", "files for /etc/quorate");
      written.forEach(each ->
          table.row(each.address(), each.rack(), each.seed() ? "yes" : "no", each.directory()));
      out.print(table);
      out.println();
      out.println("the password of admin is in " + directory.resolve("password"));
      out.println(
          "keep " + directory.resolve("certificates/ca.key") + " safe, and away from the servers");
      out.println("next: copy each server's files, and start it (guide: three-servers.md)");
    }
  }
}
