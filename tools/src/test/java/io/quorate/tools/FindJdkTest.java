package io.quorate.tools;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, the launcher refuses a good JDK, or runs a download that it has not checked. */
@Tag("ci")
class FindJdkTest {
  @TempDir Path directory;

  private final List<String> requests = new CopyOnWriteArrayList<>();
  private HttpServer mirror;
  private Path home;
  private Path pins;

  @BeforeEach
  void sourceTreeWithoutAJdk() throws IOException {
    home = Files.createDirectories(directory.resolve("a user"));
    Files.createDirectories(directory.resolve(".mvn"));
    for (String file : List.of("quorate", "pom.xml", ".mvn/download-jdk", ".mvn/jdk.properties")) {
      Files.copy(Path.of("..", file), directory.resolve(file));
    }
    pins = directory.resolve(".mvn/jdk.properties");
    jdk(directory.resolve("old"), "17.0.1");
    mirror = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    mirror.start();
  }

  @AfterEach
  void stopMirror() {
    mirror.stop(0);
  }

  private static Path jdk(Path path, String version) throws IOException {
    Files.createDirectories(path.resolve("bin"));
    Files.writeString(path.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    for (String program : List.of("bin/java", "bin/javac")) {
      assertThat(Files.createFile(path.resolve(program)).toFile().setExecutable(true)).isTrue();
    }
    return path;
  }

  /** Returns the output. */
  private String launch(int code, String option) throws Exception {
    ProcessBuilder shell = new ProcessBuilder("sh", directory + "/quorate", option);
    shell.environment().clear();
    shell.environment().put("PATH", directory + "/old/bin:" + System.getenv("PATH"));
    shell.environment().put("HOME", home.toString());
    shell.environment().put("QUORATE_JDK_DIRECTORIES", "");
    shell
        .environment()
        .put("QUORATE_JDK_MIRROR", "http://127.0.0.1:" + mirror.getAddress().getPort());
    Process process = shell.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(code);
    return output;
  }

  /** Serves an archive with a JDK, and returns its checksum. */
  private String serve(String layout) throws Exception {
    assumeTrue(
        new ProcessBuilder("sh", "-c", "command -v curl || command -v wget").start().waitFor() == 0,
        "needs curl or wget");
    jdk(directory.resolve("jdk-25").resolve(layout), "25.0.4.1");
    ProcessBuilder tar = new ProcessBuilder("tar", "-c", "-z", "-f", "jdk.tar.gz", "jdk-25");
    assertThat(tar.directory(directory.toFile()).start().waitFor()).isZero();
    byte[] archive = Files.readAllBytes(directory.resolve("jdk.tar.gz"));
    mirror.createContext(
        "/",
        exchange -> {
          requests.add(exchange.getRequestURI().getRawPath());
          exchange.sendResponseHeaders(200, archive.length);
          exchange.getResponseBody().write(archive);
          exchange.close();
        });
    return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(archive));
  }

  @ParameterizedTest
  @CsvSource({"25, 0", "25.0.3, 0", "26-ea, 0", "31.0.1, 0", "24.0.2, 1", "1.8.0_402, 1"})
  void anyJdkFrom25OnIsAccepted(String version, int code) throws Exception {
    Path jdk = jdk(home.resolve(".jdks/some"), version);

    assertThat(launch(code, "--java-home")).contains(code == 0 ? jdk + "\n" : "--download-jdk");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "Contents/Home"})
  void aJdkIsDownloadedOnceAndOnlyIfTheUserAsks(String layout) throws Exception {
    String checksum = serve(layout);
    Files.writeString(pins, Files.readString(pins).replaceAll("\\p{XDigit}{64}", checksum));

    launch(1, "up");
    assertThat(requests).isEmpty();
    launch(0, "--download-jdk");
    launch(0, "--download-jdk");

    assertThat(launch(0, "--java-home")).startsWith(home + "/.cache/quorate/jdk/25.");
    assertThat(requests)
        .singleElement()
        .asString()
        .matches("/jdk-([\\d.]+)%2B(\\d+)/OpenJDK25U-jdk_\\w+_hotspot_\\1_\\2.tar.gz");
  }

  @Test
  void aDownloadWithAnotherChecksumIsDeleted() throws Exception {
    String checksum = serve("");

    assertThat(launch(1, "--download-jdk")).contains("has the SHA-256 " + checksum + ", not ");
    assertThat(home.resolve(".cache/quorate/jdk")).isEmptyDirectory();
  }

  @Test
  void aMissingArchiveIsReported() throws Exception {
    assertThat(launch(1, "--download-jdk")).containsAnyOf("download has failed", "needs curl");
  }
}
