package io.quorate.tools.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.config.NodeConfig;
import io.quorate.tools.Quorate;
import io.quorate.tools.cli.LocalLogin;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** If this breaks, the keys of a cluster are lost, printed, or given to the wrong machine. */
class InitCommandTest {
  private static final String THREE = "shop 10.0.0.1 10.0.0.2 10.0.0.3 --backups /mnt/backups";

  @TempDir Path parent;

  private final StringWriter output = new StringWriter();

  private int init(String line) {
    String[] words =
        Stream.concat(Stream.of("init", "--dir", file("").toString()), Stream.of(line.split(" ")))
            .toArray(String[]::new);
    PrintWriter out = new PrintWriter(output, true);
    return Quorate.commandLine(words).setOut(out).setErr(out).execute(words);
  }

  private Path file(String name) {
    return parent.resolve("shop").resolve(name);
  }

  @Test
  void secretsArePrivateAndStayAsTheyAre() throws IOException {
    assertThat(init(THREE)).isZero();
    String secret = Files.readString(file("10.0.0.1/secret"));
    String authorityKey = Files.readString(file("certificates/ca.key"));
    assertThat(file("10.0.0.3/secret")).hasContent(secret);
    assertThat(output.toString())
        .doesNotContain(secret.strip(), Files.readString(file("password")).strip());
    try (Stream<Path> all = Files.walk(file(""))) {
      List<Path> secrets = all.filter(path -> !path.toString().endsWith(".crt")).toList();
      assertThat(secrets).hasSizeGreaterThan(20);
      for (Path path : secrets) {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
            .as("%s", path)
            .endsWith("------");
      }
    }
    assertThat(file(".gitignore")).hasContent("*");
    assertThat(file("10.0.0.2").toFile().list())
        .containsExactlyInAnyOrder(
            "quorate.yaml",
            "quorate.env",
            "secret",
            "password",
            "ca.crt",
            "node-10.0.0.2.crt",
            "node-10.0.0.2.key");

    assertThat(init(THREE)).isEqualTo(1);
    assertThat(output.toString()).contains("may contain a cluster's keys");
    assertThat(file("10.0.0.1/secret")).hasContent(secret);
    assertThat(file("certificates/ca.key")).hasContent(authorityKey);
  }

  @Test
  void theSeedsAreInDifferentRacks() {
    assertThat(init("123 10.0.0.1=a 10.0.0.2,db2=a 10.0.0.3=b fd00::4=c --backups s3://bucket/a"))
        .isZero();
    NodeConfig config = InstalledNode.read(file("10.0.0.2/quorate.yaml")).config();
    assertThat(config.clusterName()).isEqualTo("123");
    assertThat(config.seeds()).hasToString("[10.0.0.1:7000, 10.0.0.3:7000, [fd00::4]:7000]");
    assertThat(config.addresses().adminHostNames()).contains("db2");
  }

  private int initWithNames(String... servers) {
    Map<String, List<String>> known =
        Map.of(
            "db1", List.of("fd00::1", "10.0.0.1"),
            "pool", List.of("10.0.0.1", "10.0.0.2"),
            "laptop", List.of("127.0.1.1"));
    InitCommand command =
        new InitCommand(host -> {
          if (!known.containsKey(host)) {
            throw new UnknownHostException(host);
          }
          return known.get(host).stream().map(InetAddress::ofLiteral).toArray(InetAddress[]::new);
        });
    PrintWriter out = new PrintWriter(output, true);
    Stream<String> options = Stream.of("--dir", file("").toString(), "--backups", "/b", "shop");
    return new CommandLine(command)
        .setOut(out)
        .setErr(out)
        .execute(Stream.concat(options, Stream.of(servers)).toArray(String[]::new));
  }

  @Test
  void aServerMayBeGivenByItsName() throws Exception {
    for (String name : List.of("unknown", "pool", "laptop")) {
      assertThat(initWithNames(name)).isNotZero();
      assertThat(output.toString()).contains("as in 10.0.0.1," + name);
      assertThat(file("")).doesNotExist();
    }
    assertThat(initWithNames("db1=a", "10.0.0.2")).isZero();
    NodeConfig config = InstalledNode.read(file("db1/quorate.yaml")).config();
    assertThat(config.seeds()).hasToString("[10.0.0.1:7000, 10.0.0.2:7000]");
    assertThat(config.rack()).isEqualTo("a");
    try (InputStream in = Files.newInputStream(file("db1/node-10.0.0.1.crt"))) {
      X509Certificate certificate =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
      assertThat(certificate.getSubjectAlternativeNames().toString()).contains("db1", "10.0.0.1");
    }
  }

  @Test
  void aMistakeWritesNothing() throws IOException {
    Path twoProfiles = Files.writeString(parent.resolve("aws"), "[default]\n[private]\n");
    for (String line :
        List.of(
            "10.0.0.1 10.0.0.2 --backups /b",
            "shop 10.0.1 --backups /b",
            "shop 10.0.0.1 10.0.0.1 --backups /b",
            "shop 10.0.0.1 --backups relative",
            "shop 10.0.0.1 --backups s3://bucket --s3-credentials-file " + twoProfiles,
            THREE + " --heap much",
            THREE + " --set rack=a",
            THREE + " --set shard=2")) {
      assertThat(init(line)).as(line).isNotZero();
      assertThat(file("")).as(line).doesNotExist();
    }
    assertThat(output.toString()).contains("did you mean 'shards'?").doesNotContain("internal");
  }

  @Test
  void theToolsOfAServerGiveThePasswordOnlyToItsNodeAndItsSeeds() {
    init(THREE + " --set admin_port=7081");
    InstalledNode node = InstalledNode.read(file("10.0.0.2/quorate.yaml"));
    LocalLogin own = new LocalLogin(file("10.0.0.2/password"), file("10.0.0.2/ca.crt"));
    assertThat(node.contact()).isEqualTo(new Contact("10.0.0.2", 9042, 7081));
    assertThat(node.loginAt("10.0.0.2", 9042)).isEqualTo(own);
    assertThat(node.loginAt("10.0.0.3", 7081)).isEqualTo(own);
    assertThat(node.loginAt("10.0.0.9", 7081)).isEqualTo(LocalLogin.NONE);
    assertThat(node.loginAt("10.0.0.2", 8080)).isEqualTo(LocalLogin.NONE);
  }

  @Test
  void eachSpellingOfAnAddressGetsTheLogin() {
    init("shop fd00::1 fd00::2 --backups /b");
    InstalledNode node = InstalledNode.read(file("fd00_1/quorate.yaml"));
    assertThat(node.loginAt("fd00:0:0:0:0:0:0:1", 9042)).isNotEqualTo(LocalLogin.NONE);
    assertThat(node.loginAt("FD00::0002", 9042)).isNotEqualTo(LocalLogin.NONE);
    assertThat(node.loginAt("fd00::3", 9042)).isEqualTo(LocalLogin.NONE);
    assertThat(node.loginAt("localhost", 9042)).isEqualTo(LocalLogin.NONE);
  }

  @Test
  void aSeedGetsNoPasswordWithoutTls() {
    init(THREE + " --set admin_tls=off");
    InstalledNode node = InstalledNode.read(file("10.0.0.2/quorate.yaml"));
    assertThat(node.loginAt("10.0.0.2", 7080)).isNotEqualTo(LocalLogin.NONE);
    assertThat(node.loginAt("10.0.0.3", 7080)).isEqualTo(LocalLogin.NONE);
  }

  @Test
  void anAuthorityForClientsAloneDoesNotVouchForNodes() throws IOException {
    init(THREE);
    Path other = Files.createDirectories(file("other"));
    assertThat(Quorate.commandLine().execute("certificates", "--dir", other.toString())).isZero();
    Files.write(file("10.0.0.2/ca.crt"), Files.readAllBytes(other.resolve("ca.crt")));
    InstalledNode node = InstalledNode.read(file("10.0.0.2/quorate.yaml"));
    assertThat(node.loginAt("10.0.0.2", 9042))
        .isEqualTo(
            new LocalLogin(
                file("10.0.0.2/password"), node.config().security().tls().certificateFile()));
  }
}
