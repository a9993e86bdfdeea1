package io.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.all.NodeProcess;
import io.quorate.environment.Environment;
import io.quorate.tools.Quorate;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, the image cannot be built on a slow machine, or its servers do not start. */
@Tag("ci")
class DockerfileTest {
  private static final Pattern STARTUP_CACHE =
      Pattern.compile(
          "^RUN ((?:.*\\\\\\n)*.*quorate startup-cache(?:.*\\\\\\n)*.*)$", Pattern.MULTILINE);

  private static final Pattern MODULES = Pattern.compile("(?m)^modules=(\\S+)");

  @TempDir private Path directory;

  /** Runs the step of the Dockerfile with a launcher that ends with an exit code. */
  private Process startupCacheStep(int exitCode) throws IOException, InterruptedException {
    Matcher step = STARTUP_CACHE.matcher(Files.readString(Path.of("../../docker/Dockerfile")));
    assertThat(step.find()).isTrue();
    Path launcher = directory.resolve("quorate");
    Files.writeString(launcher, "#!/bin/sh\nexit " + exitCode + "\n");
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    ProcessBuilder shell = new ProcessBuilder("/bin/sh", "-c", step.group(1));
    shell.environment().merge("PATH", directory.toString(), (path, first) -> first + ":" + path);
    Process process = shell.redirectErrorStream(true).start();
    process.waitFor();
    return process;
  }

  private static String output(Process process) throws IOException {
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @Test
  void theImageIsBuiltWithoutAStartupCacheIfNecessary() throws Exception {
    Process failed = startupCacheStep(1);
    assertThat(failed.exitValue()).isZero();
    assertThat(output(failed)).contains("the image has no startup cache");

    Process made = startupCacheStep(0);
    assertThat(made.exitValue()).isZero();
    assertThat(output(made)).isEmpty();
  }

  /** A missing module would fail only when a command uses it. */
  @Test
  void theRuntimeHasEachModuleThatTheCodeUses() throws Exception {
    Matcher modules = MODULES.matcher(Files.readString(Path.of("../../release/runtime")));
    assertThat(modules.find()).isTrue();
    List<String> arguments = new ArrayList<>(List.of("--list-deps", "--ignore-missing-deps"));
    for (Class<?> type :
        List.of(AllCommands.class, Quorate.class, NodeProcess.class, Environment.class)) {
      arguments.add(
          Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString());
    }
    StringWriter used = new StringWriter();
    PrintWriter out = new PrintWriter(used);
    ToolProvider.findFirst("jdeps").orElseThrow().run(out, out, arguments.toArray(String[]::new));
    assertThat(used.toString().lines().map(String::strip))
        .contains("java.base")
        .isSubsetOf(modules.group(1).split(","));
  }

  /** The image has only some modules of the JDK. */
  @Test
  void aServerFindsItsClassesInTheModulesOfTheImage() throws Exception {
    Matcher modules = MODULES.matcher(Files.readString(Path.of("../../release/runtime")));
    assertThat(modules.find()).isTrue();
    Path config = directory.resolve("quorate.yaml");
    Files.writeString(config, "listen_adress: 10.1.2.3\n");
    Process server =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--limit-modules",
                modules.group(1),
                "-cp",
                System.getProperty("java.class.path"),
                NodeProcess.class.getName(),
                config.toString())
            .redirectErrorStream(true)
            .start();
    assertThat(output(server)).contains("unknown key 'listen_adress'");
  }
}
