package io.quorate.tools.nodetool;

import io.quorate.admin.api.OverviewAnswers;
import io.quorate.environment.Printable;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.UserTerminal;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jline.terminal.Attributes;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.InfoCmp.Capability;
import org.jline.utils.NonBlockingReader;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** {@code nodetool top}: the whole cluster on one screen, which is drawn again each second. */
@Command(
    name = "top",
    description = {
      "Shows a live overview of the whole cluster.",
      "Press q or Ctrl-C to quit. Without a terminal, it prints once."
    })
final class TopCommand extends NodeToolCommand {
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int ANSWER_MILLIS = 5_000;

  @Option(names = "--once", description = "print once and exit")
  private boolean once;

  @Override
  public Integer call() throws IOException {
    if (once || nodetool().printsJson() || !UserTerminal.isPresent()) {
      return show(OverviewAnswers.OVERVIEW, TopReport::of);
    }
    AdminClient node = nodetool().connect(ANSWER_MILLIS);
    TopReport.of(
        node.send(OverviewAnswers.OVERVIEW)); // an error is printed before the screen is cleared
    try (Terminal terminal = TerminalBuilder.builder().system(true).build()) {
      watch(node, terminal);
    }
    return ExitCode.OK;
  }

  private static void watch(AdminClient node, Terminal terminal) throws IOException {
    AtomicBoolean interrupted = new AtomicBoolean();
    terminal.handle(Terminal.Signal.INT, signal -> interrupted.set(true));
    Attributes before = terminal.enterRawMode();
    terminal.puts(Capability.enter_ca_mode);
    terminal.puts(Capability.cursor_invisible);
    try {
      do {
        draw(terminal, frame(node));
      } while (!isEndAsked(terminal.reader(), interrupted));
    } finally {
      terminal.puts(Capability.cursor_visible);
      terminal.puts(Capability.exit_ca_mode);
      terminal.setAttributes(before);
      terminal.flush();
    }
  }

  private static String frame(AdminClient node) {
    try {
      return TopReport.of(node.send(OverviewAnswers.OVERVIEW));
    } catch (CommandFailed failure) {
      return String.valueOf(failure.getMessage()) + "\n"; // the node may come back
    }
  }

  /** Writes over the last frame, so that the screen does not flicker. */
  private static void draw(Terminal terminal, String frame) {
    int height = terminal.getSize().getRows();
    int rows = height > 0 ? height : Integer.MAX_VALUE;
    List<String> lines = Printable.lines(frame).lines().limit(rows - 1L).toList();
    terminal.puts(Capability.cursor_home);
    for (String line : lines) {
      terminal.writer().print(line);
      terminal.puts(Capability.clr_eol);
      terminal.writer().print('\n');
    }
    terminal.puts(Capability.clr_eos);
    terminal.flush();
  }

  /** Waits for a second, and returns whether somebody has pressed q or Ctrl-C meanwhile. */
  private static boolean isEndAsked(NonBlockingReader keys, AtomicBoolean interrupted)
      throws IOException {
    long endNanos = System.nanoTime() + PAUSE_NANOS;
    while (!interrupted.get()) {
      long leftMillis = TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
      if (leftMillis <= 0) {
        return false;
      }
      int key = keys.read(Math.min(leftMillis, 100));
      if (key == 'q' || key == 'Q' || key == NonBlockingReader.EOF) {
        return true;
      }
    }
    return true;
  }
}
