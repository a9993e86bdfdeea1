package io.quorate.lab;

import io.quorate.lab.bench.BenchCommand;
import io.quorate.lab.demo.DemoCommand;
import io.quorate.lab.drill.DrillCommand;
import io.quorate.lab.sim.LabCommand;
import io.quorate.lab.sim.SimCommand;
import io.quorate.tools.Quorate;
import java.util.List;
import picocli.CommandLine;

/** The program that the launcher starts: the commands of {@link Quorate}, and those of the lab. */
public final class AllCommands {
  private static final List<Class<?>> OF_THE_LAB =
      List.of(
          BenchCommand.class,
          DemoCommand.class,
          DrillCommand.class,
          LabCommand.class,
          SimCommand.class);

  private AllCommands() {}

  public static void main(String[] arguments) {
    Quorate.main(OF_THE_LAB, arguments);
  }

  /** Builds the parser for the given arguments. Without any, it has all commands. */
  public static CommandLine commandLine(String... arguments) {
    return Quorate.commandLine(OF_THE_LAB, arguments);
  }
}
