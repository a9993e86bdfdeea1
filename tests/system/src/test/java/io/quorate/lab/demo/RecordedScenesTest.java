package io.quorate.lab.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.admin.Browser;
import io.quorate.admin.api.Json;
import io.quorate.system.Subnet;
import io.quorate.system.TestLauncher;
import io.quorate.tools.cluster.LocalCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, the recording does not open, or shows what the playground no longer does. */
@Tag("ci")
class RecordedScenesTest {
  private static final Path PAGE =
      Path.of("../../lab/commands/src/main/resources/io/quorate/lab/demo/playground");
  private static final Path PLAYER = Path.of("../../docs/playground");
  private static final Path RECORDING = PLAYER.resolve("recording.js");
  private static final String BEFORE_JSON = "const RECORDING = ";
  private static final String ADVICE =
      "to record again: ./test RecordedScenesTest#aLiveRun -Dquorate.record=true";

  private record Recording(List<Scene> scenes) {}

  private record Scene(String title, List<RecordedStep> steps) {}

  private record RecordedStep(String button, List<String> answers, List<Picture> frames) {
    String caption() {
      return frames.getLast().caption().replace("*", "");
    }
  }

  private record Picture(String caption) {}

  @TempDir private Path directory;

  private static String recorded() throws IOException {
    return Files.readString(RECORDING).substring(BEFORE_JSON.length());
  }

  private static List<Scene> scenes(String json) throws IOException {
    return Json.read(json, Recording.class).scenes();
  }

  private static String pageHash() throws Exception {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    try (Stream<Path> files = Files.list(PAGE)) {
      for (Path file : files.sorted().toList()) {
        digest.update(Files.readAllBytes(file));
      }
    }
    return HexFormat.of().formatHex(digest.digest());
  }

  @Test
  void theRecordingIsFromTheCurrentPage() throws Exception {
    assertThat(JSON.std.mapFrom(recorded()).get("page")).as(ADVICE).isEqualTo(pageHash());
  }

  @Test
  @Tag("soak")
  void aLiveRunHasTheRecordedOutcomes() throws Exception {
    String live = recordLive();
    if (Boolean.getBoolean("quorate.record")) {
      Map<String, Object> stamped = new LinkedHashMap<>(JSON.std.mapFrom(live));
      stamped.put("page", pageHash());
      Files.writeString(RECORDING, BEFORE_JSON + JSON.std.asString(stamped) + "\n");
    }
    assertThat(outcomes(live)).hasSizeGreaterThan(30).as(ADVICE).isEqualTo(outcomes(recorded()));
  }

  /** The winner, term and duration of an election differ between runs. */
  private static List<String> outcomes(String json) throws IOException {
    return scenes(json).stream()
        .flatMap(scene -> scene.steps().stream())
        .map(step ->
            step.button() + step.answers() + step.caption().replaceAll("\\b[A-E]\\b|\\d+", "#"))
        .toList();
  }

  private String recordLive() throws Exception {
    TestLauncher.install(directory);
    LocalCluster cluster =
        new LocalCluster(directory.resolve("cluster"), "256m", new PrintWriter(new StringWriter()));
    try (Browser browser = new Browser(directory.resolve("profile"));
        Playground playground = new Playground(cluster, Subnet.reserve().address(1));
        PlaygroundServer server = new PlaygroundServer(playground, 0)) {
      playground.start(Playground.Layout.ONE_DATACENTER);
      browser.open(server.url());
      browser.awaitText("Free play");
      browser.evaluate(Files.readString(Path.of("src/test/resources/recorder.js")));
      String state = "window.failure ?? (window.recording ? 'done' : window.progress ?? '')";
      for (Object seen = ""; !"done".equals(seen); ) {
        Object before = seen;
        browser.await(() -> assertThat(browser.evaluate(state)).isNotEqualTo(before));
        seen = browser.evaluate(state);
        assertThat(browser.evaluate("window.failure")).isNull();
      }
      return String.valueOf(browser.evaluate("window.recording"));
    } finally {
      TestLauncher.uninstall();
    }
  }

  @Test
  void aPhoneShowsTheRingOfAStepAndAGuideThatIsNoMarkdown() throws Exception {
    try (Browser browser = new Browser(directory.resolve("profile"))) {
      browser.resize(390);
      browser.open(PLAYER.resolve("recorded.html").toAbsolutePath().normalize().toUri().toString());
      browser.click("Election");
      String ring = "document.querySelector('#metadata .ring').getBoundingClientRect()";
      assertThat(browser.evaluate(ring + ".bottom <= innerHeight")).isEqualTo(true);
      assertThat(browser.texts("a[href$='.md']")).isEmpty();
      browser.click("Guide");
      assertThat(browser.text(":popover-open")).contains("data ring", "metadata ring");
    }
  }

  @Test
  @Tag("soak")
  void thePlayerStepsAndPausesWithoutAServer() throws Exception {
    // The site and the packages have this folder, but not the sources of the playground.
    Path copy = Files.createDirectory(directory.resolve("My Projects"));
    try (Stream<Path> files = Files.list(PLAYER)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
    }
    try (Browser browser = new Browser(directory.resolve("profile"), "--window-size=1280,720")) {
      browser.open(copy.resolve("recorded.html").toUri().toString());
      browser.awaitText("This is a recording");
      for (Scene scene : scenes(recorded())) {
        for (RecordedStep step : scene.steps()) {
          browser.click(step.button().isEmpty() ? scene.title() : "Step forward");
          assertThat(browser.text("#caption")).isEqualTo(step.caption());
          assertThat(browser.text("main")).contains("Data ring");
          assertThat(browser.evaluate("document.documentElement.scrollHeight <= innerHeight"))
              .isEqualTo(true);
        }
        browser.click("Step back");
        assertThat(browser.text("#caption")).isEqualTo(scene.steps().reversed().get(1).caption());
      }

      browser.click("AP and CP");
      browser.click("Play");
      browser.await(() -> assertThat(browser.texts(".messages > g")).isNotEmpty());
      browser.click("Pause");
      String position = "document.getElementById('position').value";
      Object paused = browser.evaluate(position);
      browser.evaluate(
          "requestAnimationFrame(() => requestAnimationFrame(() => window.later = true))");
      browser.await(() -> assertThat(browser.evaluate("window.later")).isEqualTo(true));
      assertThat(browser.evaluate(position)).isEqualTo(paused);
      browser.click("Play");
      browser.awaitText("Both rings acknowledge her");
    }
  }
}
