package io.quorate.tools.cluster;

import io.quorate.environment.real.CertificateAuthority;
import io.quorate.environment.real.CertifiedKey;
import io.quorate.tools.cli.QuorateCommand;
import io.quorate.tools.cli.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate certificates}. */
@Command(
    name = "certificates",
    sortOptions = false,
    description = {
      "Creates a certificate authority, and node and client certificates.",
      "An existing authority in the directory is reused, so rerun the command to add or"
          + " renew certificates."
    })
public final class CertificatesCommand extends QuorateCommand {
  private static final int MAX_DAYS = 3_650;
  private static final Pattern HOSTS = Pattern.compile("[\\w*.:-]+(,[\\w*.:-]+)*");
  private static final Pattern IDENTITY = Pattern.compile("\\w[\\w.:/@-]*");

  @Option(names = "--dir", description = "output directory (default: ${DEFAULT-VALUE})")
  private Path dir = Path.of("certificates");

  @Option(
      names = "--node",
      paramLabel = "HOST[,HOST...]",
      description =
          "the addresses and names of one node; may be repeated (default without --client: three"
              + " nodes, 127.0.0.1 to 127.0.0.3)")
  private List<String> nodes = new ArrayList<>();

  @Option(
      names = "--client",
      paramLabel = "NAME",
      description = "the name of a client, or a URI such as spiffe://shop/web; may be repeated")
  private List<String> clients = new ArrayList<>();

  @Option(names = "--days", description = "validity period (default: ${DEFAULT-VALUE})")
  private int days = 365;

  @Override
  public Integer call() throws IOException {
    if (nodes.isEmpty() && clients.isEmpty()) {
      nodes = List.of("127.0.0.1,localhost", "127.0.0.2", "127.0.0.3");
    }
    require(days >= 1 && days <= MAX_DAYS, "--days takes 1 to " + MAX_DAYS);
    for (String node : nodes) {
      require(
          HOSTS.matcher(node).matches(), "--node takes addresses and names, not '" + node + "'");
    }
    for (String client : clients) {
      require(IDENTITY.matcher(client).matches(), "--client takes a name, not '" + client + "'");
    }
    issue(out());
    return 0;
  }

  private void issue(PrintWriter out) throws IOException {
    boolean isNew = !Files.exists(dir.resolve("ca.crt"));
    CertificateAuthority authority = CertificateAuthority.in(dir);
    Duration validity = Duration.ofDays(days);
    TextTable table = new TextTable("certificate", "key", "for", "valid until");
    for (String node : nodes) {
      List<String> hosts = List.of(node.split(",", -1));
      write(table, "node-" + hosts.getFirst(), node, authority.node(hosts, validity));
    }
    for (String client : clients) {
      write(table, "client-" + client, client, authority.client(client, validity));
    }
    out.println((isNew ? "new authority: " : "authority: ") + dir.resolve("ca.crt"));
    out.print(table);
    out.flush();
  }

  private void write(TextTable table, String name, String owner, CertifiedKey issued)
      throws IOException {
    String file = name.replaceAll("[^\\w.-]+", "_");
    issued.write(dir, file);
    LocalDate end =
        LocalDate.ofInstant(issued.certificate().getNotAfter().toInstant(), ZoneOffset.UTC);
    table.row(file + ".crt", file + ".key", owner, end);
  }
}
