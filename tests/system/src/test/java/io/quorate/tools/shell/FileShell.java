package io.quorate.tools.shell;

import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.Clients;
import io.quorate.system.SharedNode;
import io.quorate.tools.cli.Screen;
import java.io.PrintWriter;
import java.io.StringWriter;

/** A shell on the shared node, with a keyspace of its own. It prints rows as CSV. */
final class FileShell implements AutoCloseable {
  private final StringWriter out = new StringWriter();
  private final StringWriter messages = new StringWriter();
  private final Interpreter interpreter =
      new Interpreter(
          Clients.builder().contactPoint(SharedNode.ADDRESS).onlyContactPoints(),
          ConsistencyLevel.ONE,
          ResultFormat.CSV,
          Screen.ofScript(new PrintWriter(out), new PrintWriter(messages), false));

  FileShell(String keyspace) {
    run(
        "CREATE KEYSPACE %s WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}; USE %1$s"
            .formatted(keyspace));
  }

  /** Runs statements, and returns their output. */
  String run(String text) {
    out.getBuffer().setLength(0);
    messages.getBuffer().setLength(0);
    interpreter.runAll(text);
    return out.toString();
  }

  /** Returns the notes and the reasons of refused rows from the last run. */
  String messages() {
    return messages.toString();
  }

  @Override
  public void close() {
    interpreter.close();
  }
}
