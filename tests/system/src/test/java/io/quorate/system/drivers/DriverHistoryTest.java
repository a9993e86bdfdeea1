package io.quorate.system.drivers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, the driver takes a guarantee from the application that the cluster gives. */
@Tag("soak")
class DriverHistoryTest {
  /** A change of the driver's source, which undoes a fix. */
  private enum Mistake {
    MOVING_DATACENTER("Cluster", "    return datacenter;", "return nodes.get(0).datacenter();"),
    LOCAL_LEVELS_ABROAD("SessionConfig", "!remoteFailover && hasLocalLevel(statement)", "false"),
    UNORDERED_WRITES("WriteOrder", "(!isBlocking", "(false"),
    OWN_CLOCK("WriteOrder", "this.usesOwnClock = usesOwnClock;", "this.usesOwnClock = true;"),
    UNSTAMPED_COPIES("Execution", "execution.timestampMicros = micros;", ""),
    HALF_A_BATCH("BatchParts", ".map(BatchParts::part)", ".limit(1).map(BatchParts::part)"),
    LOST_POSITION("Statement", "state == null ? null : state.clone()", "null");

    private final String file;
    private final String right;
    private final String wrong;

    Mistake(String type, String right, String wrong) {
      this.file = type + ".java";
      this.right = right;
      this.wrong = wrong;
    }
  }

  @TempDir private Path directory;

  @Test
  void thePromisesHoldThroughTheDriver() throws Exception {
    assertThat(new HistoryStory(directory).call()).isEmpty();
  }

  @Test
  void findsASessionThatChangesItsDatacenter() throws Exception {
    assertThat(brokenPromises(Mistake.MOVING_DATACENTER)).contains("K6", "K5");
  }

  @Test
  void findsLocalLevelsThatGoAbroad() throws Exception {
    assertThat(brokenPromises(Mistake.LOCAL_LEVELS_ABROAD)).contains("K5");
  }

  @Test
  void findsWritesThatSwap() throws Exception {
    assertThat(brokenPromises(Mistake.UNORDERED_WRITES)).contains("K2f");
  }

  @Test
  void findsTimestampsOfAWrongClientClock() throws Exception {
    assertThat(brokenPromises(Mistake.OWN_CLOCK)).containsExactly("K2b");
  }

  @Test
  void findsLateCopiesBrokenBatchesAndWrongPages() throws Exception {
    assertThat(
            brokenPromises(Mistake.UNSTAMPED_COPIES, Mistake.HALF_A_BATCH, Mistake.LOST_POSITION))
        .contains("K2c", "K2d", "K2e", "K6b", "K6v", "K6w");
  }

  private static void compile(Mistake mistake, Path classes) throws IOException {
    String source =
        Files.readString(Path.of("../../client/src/main/java/io/quorate/client", mistake.file));
    assertThat(source).containsOnlyOnce(mistake.right);
    Path file = classes.resolve(mistake.file);
    Files.writeString(file, source.replace(mistake.right, mistake.wrong));
    String classPath = System.getProperty("java.class.path");
    String[] arguments = {"-proc:none", "-cp", classPath, "-d", "" + classes, "" + file};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
  }

  private List<String> brokenPromises(Mistake... mistakes) throws Exception {
    Path classes = Files.createDirectory(directory.resolve("classes"));
    for (Mistake mistake : mistakes) {
      compile(mistake, classes);
    }
    Class<?> type = new ChangedDriver(classes).loadClass(HistoryStory.class.getName());
    Callable<?> story = (Callable<?>) type.getConstructor(Path.class).newInstance(directory);
    List<String> promises =
        ((List<?>) story.call()).stream().map(each -> each.toString().split(":", 2)[0]).toList();
    System.out.println(List.of(mistakes) + " is detected by " + promises);
    return promises;
  }

  /** Loads the driver and its users anew, and prefers changed classes. The nodes stay the same. */
  private static final class ChangedDriver extends ClassLoader {
    private final Path classes;

    ChangedDriver(Path classes) {
      super(DriverHistoryTest.class.getClassLoader());
      this.classes = classes;
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
        throws ClassNotFoundException {
      if (!name.matches("io.quorate.(client..*|system.Clients|system.drivers.History.*)")) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? findClass(name) : loaded;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      String file = name.replace('.', '/') + ".class";
      Path changed = classes.resolve(file);
      try (InputStream in =
          Files.exists(changed) ? Files.newInputStream(changed) : getResourceAsStream(file)) {
        byte[] bytes = in.readAllBytes();
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }
}
