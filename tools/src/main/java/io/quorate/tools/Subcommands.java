package io.quorate.tools;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Gives a parser only the subcommand that it needs. Reading the annotations of all commands takes
 * longer than most commands run.
 */
final class Subcommands {
  private Subcommands() {}

  /**
   * Adds the subcommand that the arguments name. If they name none, or ask for help, it adds all:
   * the usage text and the suggestions list them.
   *
   * @param commands classes and methods with the annotation {@link Command}
   * @return the arguments of the subcommand; none if all were added
   */
  static List<String> add(
      CommandLine parent, List<? extends AnnotatedElement> commands, List<String> arguments) {
    int index = indexAfterOptions(parent, arguments);
    String word = index < arguments.size() ? arguments.get(index) : "help";
    for (AnnotatedElement command : commands) {
      if (!word.equals("help") && word.equals(name(command))) {
        parent.addSubcommand(command);
        return arguments.subList(index + 1, arguments.size());
      }
    }
    commands.forEach(parent::addSubcommand);
    return List.of();
  }

  /** Returns the subcommand that the arguments name or ask help for; empty if there is none. */
  static String named(CommandLine parent, List<String> arguments) {
    return arguments.stream()
        .skip(indexAfterOptions(parent, arguments))
        .dropWhile("help"::equals)
        .findFirst()
        .orElse("");
  }

  /** Skips the parent's options, such as {@code -h HOST}, {@code --port=7080} or {@code --ssl}. */
  private static int indexAfterOptions(CommandLine parent, List<String> arguments) {
    int index = 0;
    while (index < arguments.size()) {
      String[] parts = arguments.get(index).split("=", 2);
      OptionSpec option = parent.getCommandSpec().optionsMap().get(parts[0]);
      if (option == null) {
        break;
      }
      index += parts.length == 2 ? 1 : 1 + option.arity().min();
    }
    return index;
  }

  private static String name(AnnotatedElement command) {
    return command instanceof Method method
        ? method.getName()
        : Objects.requireNonNull(command.getAnnotation(Command.class)).name();
  }
}
