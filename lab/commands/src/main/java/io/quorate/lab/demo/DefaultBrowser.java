package io.quorate.lab.demo;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.Map;
import java.util.Optional;

/** Opens a page in the user's web browser, if the machine has a desktop. */
final class DefaultBrowser {
  private DefaultBrowser() {}

  /** Returns whether the program that opens pages was started. Does not wait for it. */
  static boolean open(String url) {
    return opener(System.getProperty("os.name", ""), System.getenv())
        .filter(program -> start(program, url))
        .isPresent();
  }

  /** Without a display, {@code xdg-open} would start a text browser in this terminal. */
  static Optional<String> opener(String system, Map<String, String> environment) {
    if (system.startsWith("Mac")) {
      return Optional.of("open");
    }
    if (environment.containsKey("WSL_DISTRO_NAME")) {
      return Optional.of("explorer.exe");
    }
    boolean hasDisplay =
        !environment.getOrDefault("DISPLAY", "").isEmpty()
            || !environment.getOrDefault("WAYLAND_DISPLAY", "").isEmpty();
    return hasDisplay ? Optional.of("xdg-open") : Optional.empty();
  }

  static boolean start(String program, String url) {
    try {
      new ProcessBuilder(program, url)
          .redirectOutput(Redirect.DISCARD)
          .redirectError(Redirect.DISCARD)
          .start();
      return true;
    } catch (IOException notInstalled) {
      return false;
    }
  }
}
