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

  /** Skips the options that take one value, such as {@code -h HOST}. */
  private static int indexAfterOptions(CommandLine parent, List<String> arguments) {
    int index = 0;
    while (index < arguments.size()) {
      OptionSpec option = parent.getCommandSpec().optionsMap().get(arguments.get(index));
      if (option == null || option.arity().min() != 1) {
        break;
      }
      index += 2;
    }
    return index;
  }

  private static String name(AnnotatedElement command) {
    return command instanceof Method method
        ? method.getName()
        : Objects.requireNonNull(command.getAnnotation(Command.class)).name();
  }
}
