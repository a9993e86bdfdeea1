package io.quorate.tools.migrate;

import io.quorate.admin.monitor.SomeNames;
import io.quorate.migrate.schema.Remark;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/** The last lines of a command, and its exit code. */
final class Conclusion {
  /** The exit code if {@code --accept} lacks a name. */
  static final int NOT_ACCEPTED = 4;

  private static final int NAMES_SHOWN = 8;

  private final List<String> accepted = new ArrayList<>();
  private final List<String> open = new ArrayList<>();
  private final Consumer<String> say;

  Conclusion(MigrateOptions options, Collection<Remark> remarks, Consumer<String> say) {
    this.say = say;
    remarks.stream()
        .filter(remark -> remark.kind().needsAcceptance())
        .map(Remark::acceptedAs)
        .distinct()
        .forEach(name -> (options.accepts(name) ? accepted : open).add(name));
  }

  /** Names what is not accepted, and returns the exit code. */
  int exitCode() {
    if (open.isEmpty()) {
      return 0;
    }
    say(
        "not accepted: %s. If you can do without, add --accept with these names"
            .formatted(SomeNames.of(open, NAMES_SHOWN)));
    return NOT_ACCEPTED;
  }

  /**
   * Also says how far the result goes.
   *
   * @param checked what was done, or found to be equal
   * @param unchecked what nothing has compared
   */
  int exitCode(String checked, String unchecked) {
    int code = exitCode();
    say(
        (open.isEmpty() ? "" : "not complete, but ")
            + checked
            + ". Not compared: "
            + unchecked
            + (accepted.isEmpty() ? "" : ". Accepted: " + SomeNames.of(accepted, NAMES_SHOWN)));
    return code;
  }

  private void say(String text) {
    RemarkText.wrap("", "  ", text).forEach(say);
  }
}
