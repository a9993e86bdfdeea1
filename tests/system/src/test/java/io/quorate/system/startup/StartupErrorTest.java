package io.quorate.system.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.quorate.system.ForkedNode;
import io.quorate.system.Subnet;
import io.quorate.system.TestLauncher;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A server that cannot start must print the reason in one line, exit with status 1, and leave its
 * data directory unchanged.
 */
@Tag("soak")
class StartupErrorTest {
  private static final String ADDRESS = Subnet.reserve().address(1);

  @TempDir Path directory;
  private final List<ForkedNode> started = new ArrayList<>();
  private final List<String> java = new ArrayList<>(TestLauncher.java());

  @AfterEach
  void stop() {
    started.forEach(ForkedNode::close);
  }

  private ForkedNode start(Path home, String yaml) throws IOException {
    return start(Files.writeString(Files.createDirectories(home).resolve("quorate.yaml"), yaml));
  }

  private ForkedNode start(Path configFile) throws IOException {
    started.add(new ForkedNode(configFile, ADDRESS, java));
    return started.getLast();
  }

  private static String yaml(String address) {
    return "cluster_name: first\nlisten_address: " + address + "\nshards: 1\n";
  }

  @Test
  void secretsAreNeitherPrintedNorLeftOpenInSilence() throws Exception {
    // The directory of a test is closed to other users, which would protect the secret.
    Path secret = Files.createTempFile(Path.of("/tmp"), "quorate", ".secret");
    try {
      Files.writeString(secret, "a secret that is long enough for a cluster");
      Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-r--r--"));
      String settings =
          "seeds: none\nallow_anonymous: false\ncluster_secret_file: " + secret + "\n";
      ForkedNode server = start(directory, yaml(ADDRESS) + settings).awaitReady();

      Path file = directory.resolve("data/superuser-password");
      String password = Files.readString(file).strip();
      assertThat(server.log())
          .contains("every user of this machine can read " + secret, "the password in " + file)
          .doesNotContain(password);
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .isEqualTo("rw-------");
      server.tool(0, "-u", "admin", "-pw", password, "status");
    } finally {
      Files.delete(secret);
    }
  }

  private void assertRefused(ForkedNode server, String message) throws Exception {
    assertThat(server.awaitExit()).isEqualTo(1);
    assertThat(server.errors()).isEqualTo(message + "\n");
    assertThat(server.output()).doesNotContain("\tat ").doesNotContain("Exception");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "data_directry: d | unknown key 'data_directry'; did you mean 'data_directory'?",
        "'rack: [a' | not YAML: expected ',' or ']', but got <stream end> at line 1",
        "shards: two | shards is 'two'; a whole number is expected",
        "admin_port: 70000 | admin_port is 70000; allowed are 1 to 65535",
      })
  void aWrongConfiguration(String yaml, String message) throws Exception {
    ForkedNode server = start(directory, yaml);
    assertRefused(server, directory.resolve("quorate.yaml") + ": " + message);
    assertThat(directory.resolve("data")).doesNotExist();
  }

  @Test
  void aMissingConfiguration() throws Exception {
    Path missing = directory.resolve("missing.yaml");
    assertRefused(start(missing), "cannot read the configuration: " + missing + " does not exist");
  }

  @Test
  void aBinaryConfiguration() throws Exception {
    Path file = directory.resolve("quorate.yaml");
    Files.write(file, new byte[] {'r', 'a', (byte) 0xFF, (byte) 0xFE});
    assertRefused(start(file), file + " is not UTF-8 text");
  }

  @ParameterizedTest
  @CsvSource({"7000", "7080", "9042"})
  void aPortInUse(int port) throws Exception {
    String address = Subnet.reserve().address(1);
    try (ServerSocket taken = new ServerSocket()) {
      taken.setReuseAddress(true);
      taken.bind(new InetSocketAddress(address, port));
      ForkedNode server = start(directory, yaml(address));
      assertThat(server.awaitExit()).isEqualTo(1);
      assertThat(server.errors())
          .hasLineCount(1)
          .startsWith("cannot listen on " + address + ":" + port + ": ")
          .contains("Address already in use");
      assertThat(server.output()).doesNotContain("\tat ");
    }
    start(directory, yaml(address)).awaitReady();
  }

  @Test
  void theDataDirectoryOfAnotherCluster() throws Exception {
    start(directory, yaml(ADDRESS)).awaitReady().kill();
    Path data = directory.resolve("data");
    Map<String, Integer> before = contents(data);
    assertThat(before).containsKey("identity");
    ForkedNode server = start(directory, yaml(ADDRESS).replace("first", "second"));
    assertRefused(
        server,
        "data directory "
            + data
            + " belongs to cluster 'first'; this node is configured for 'second': correct"
            + " cluster_name or data_directory");
    assertThat(contents(data)).isEqualTo(before);
  }

  @Test
  void theDataDirectoryOfARunningNode() throws Exception {
    ForkedNode running = start(directory, yaml(ADDRESS)).awaitReady();
    Path data = directory.resolve("data");
    byte[] identity = Files.readAllBytes(data.resolve("identity"));
    ForkedNode second =
        start(
            directory.resolve("other"),
            yaml(Subnet.reserve().address(1)) + "data_directory: " + data + "\n");
    assertRefused(
        second,
        data.resolve("lock")
            + " is locked by another process: stop the node that uses this directory, or choose"
            + " another one");
    assertThat(data.resolve("identity")).hasBinaryContent(identity);
    assertThat(running.process().isAlive()).isTrue();
  }

  @Test
  void aDamagedIdentity() throws Exception {
    Path data = Files.createDirectories(directory.resolve("data"));
    Files.writeString(data.resolve("identity"), "version 7\nhost_id me\n");
    Map<String, Integer> before = contents(data);
    ForkedNode server = start(directory, yaml(ADDRESS));
    assertRefused(server, data.resolve("identity") + " is damaged");
    before.put("lock", Arrays.hashCode(new byte[0]));
    assertThat(contents(data)).isEqualTo(before);
  }

  @Test
  void aDataDirectoryOfAnotherVersion() throws Exception {
    for (int version : new int[] {6, 8}) {
      Path home = Files.createDirectories(directory.resolve("version" + version));
      Path data = Files.createDirectories(home.resolve("data"));
      String lines = "version " + version + "\nhost_id " + new UUID(1, 2) + "\nstate member\n";
      CRC32C crc = new CRC32C();
      crc.update(lines.getBytes(StandardCharsets.UTF_8));
      Files.writeString(
          data.resolve("identity"), lines + "crc32c %08x\n".formatted(crc.getValue()));
      Files.createFile(data.resolve("lock"));
      Files.writeString(
          Files.createDirectories(data.resolve("storage")).resolve("1.sst"), "precious");
      Map<String, Integer> before = contents(data);
      assertRefused(
          start(home, yaml(ADDRESS)),
          "data directory "
              + data
              + " was written by "
              + (version == 6 ? "an earlier" : "a later")
              + " version of Quorate: start it with that version, "
              + (version == 6
                  ? "and copy its data to a new cluster with quorate migrate"
                  : "or use an empty directory"));
      assertThat(contents(data)).isEqualTo(before);
    }
  }

  @Test
  void aFileWhereTheDataDirectoryShouldBe() throws Exception {
    Path data = directory.resolve("data");
    Files.writeString(data, "precious");
    ForkedNode server = start(directory, yaml(ADDRESS));
    assertRefused(server, data + " exists but is not a directory");
    assertThat(data).hasContent("precious");
  }

  @Test
  void aReadOnlyDataDirectory() throws Exception {
    Path data = Files.createDirectories(directory.resolve("data"));
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("r-xr-xr-x"));
    if (Files.isWritable(data)) {
      // Permissions restrict root only if it gives up this capability.
      java.addAll(
          0, List.of("setpriv", "--bounding-set=-dac_override", "--inh-caps=-dac_override"));
    }
    ForkedNode server = start(directory, yaml(ADDRESS));
    assertRefused(server, data.resolve("lock") + ": permission denied");
  }

  @Test
  void aDataDirectoryThatCannotBeCreated() throws Exception {
    assumeThat(Path.of("/proc/self")).as("needs Linux").exists();
    ForkedNode server = start(directory, yaml(ADDRESS) + "data_directory: /proc/quorate\n");
    assertRefused(server, "/proc/quorate does not exist");
  }

  /** Returns the content of each file. */
  private static Map<String, Integer> contents(Path data) throws IOException {
    Map<String, Integer> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        contents.put(data.relativize(file).toString(), Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return contents;
  }
}
