package io.quorate.tools.drill;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Starts nodes from the class path of the tests, because the jars are packaged only afterwards. */
public final class TestLauncher {
  private TestLauncher() {}

  /** Replaces the launcher of Quorate by one in the given directory. */
  public static void install(Path directory) throws IOException {
    Path launcher = directory.resolve("quorate");
    Files.writeString(
        launcher,
        "#!/bin/sh\nexec '"
            + Path.of(System.getProperty("java.home"), "bin", "java")
            + "' -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
            + " --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -cp '"
            + System.getProperty("java.class.path")
            + "' io.quorate.node.NodeProcess \"$3\"\n");
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwxr-xr-x"));
    System.setProperty("quorate.home", directory.toString());
  }

  public static void uninstall() {
    System.clearProperty("quorate.home");
  }
}
