package io.quorate.tools;

import io.quorate.node.config.Spelling;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Suggests a name for a misspelt command or option. Picocli suggests every name that shares two
 * letters with the wrong one: {@code decommission} for {@code assassinate}.
 */
final class CommandSuggestions {
  /**
   * Commands and options that stop a service or lose data. They are never suggested, because a user
   * may run a suggestion without a second look.
   */
  private static final Set<String> DANGEROUS =
      Set.of(
          "cancel",
          "clear",
          "clearsnapshot",
          "commit",
          "decommission",
          "disableautocompaction",
          "disablebinary",
          "disablehandoff",
          "down",
          "drain",
          "import",
          "recover",
          "removenode",
          "restore",
          "skip",
          "stop",
          "stopdaemon",
          "truncatehints",
          "--accept-data-loss",
          "--all",
          "--force",
          "--yes");

  private CommandSuggestions() {}

  /** Returns the unknown command that the user typed; null if the mistake is another one. */
  static @Nullable String unknownCommand(UnmatchedArgumentException mistake) {
    boolean isCommand =
        !mistake.getUnmatched().isEmpty()
            && !mistake.isUnknownOption()
            && !mistake.getCommandLine().getSubcommands().isEmpty();
    return isCommand ? mistake.getUnmatched().getFirst() : null;
  }

  /** Returns the names that the user may have meant. */
  static List<String> of(UnmatchedArgumentException mistake) {
    String command = unknownCommand(mistake);
    if (command == null) {
      return mistake.isUnknownOption() ? harmless(mistake.getSuggestions()) : List.of();
    }
    List<String> all = List.copyOf(mistake.getCommandLine().getSubcommands().keySet());
    String nearest = Spelling.nearest(command, all);
    return nearest == null ? List.of() : harmless(List.of(nearest));
  }

  private static List<String> harmless(List<String> names) {
    return names.stream().filter(name -> !DANGEROUS.contains(name)).toList();
  }
}
