package io.quorate.tools.shell;

import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.environment.Printable;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.TextTable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Prints the trace of a statement as a table. Its lines have at most 80 columns. */
record TracePrinter(Session session, PrintWriter out) {
  private static final int WIDTH = 80;

  /** Width of the gaps between the three columns of the table. */
  private static final int GAPS = 4;

  private static final int LEAST_WIDTH = 20;
  private static final String INDENT = "  ";

  void print(UUID id) {
    List<Row> sessions = rows("sessions", id);
    if (sessions.isEmpty()) {
      throw new CommandFailed(
          "there is no trace " + id + "; a node forgets its traces after a day, or when it stops");
    }
    Row trace = sessions.getFirst();
    Object duration = trace.value("duration");
    out.println();
    out.println(
        "trace "
            + id
            + (duration instanceof Integer micros
                ? ": " + Amounts.latency(1_000L * micros)
                : ": running"));
    out.print(table(rows("events", id)));
    out.flush();
  }

  private List<Row> rows(String table, UUID id) {
    String query = "SELECT * FROM system_traces." + table + " WHERE session_id = " + id;
    return session.execute(Statement.of(query).withConsistency(ConsistencyLevel.ONE)).stream()
        .toList();
  }

  private static TextTable table(List<Row> events) {
    TextTable table = new TextTable("activity", "source", "µs");
    int sourceWidth = "source".length();
    int timeWidth = 0;
    for (Row event : events) {
      sourceWidth = Math.max(sourceWidth, source(event).length());
      timeWidth = Math.max(timeWidth, elapsed(event).length());
    }
    int width = Math.max(LEAST_WIDTH, WIDTH - GAPS - sourceWidth - timeWidth);
    for (Row event : events) {
      List<String> lines = wrapped(Printable.line(String.valueOf(event.value("activity"))), width);
      table.row(lines.getFirst(), source(event), elapsed(event));
      lines.stream().skip(1).forEach(line -> table.row(line, "", ""));
    }
    return table;
  }

  private static String source(Row event) {
    Object address = event.value("source");
    return address == null ? "" : address.toString().replaceFirst(".*/", "");
  }

  private static String elapsed(Row event) {
    return Amounts.count(event.getInt("source_elapsed"));
  }

  /** Splits a text at blanks. Words that are longer than a line are cut. */
  static List<String> wrapped(String text, int width) {
    List<String> lines = new ArrayList<>();
    String rest = text;
    while (rest.length() > width) {
      int blank = rest.lastIndexOf(' ', width);
      int end = blank > INDENT.length() ? blank : width;
      lines.add(rest.substring(0, end));
      rest = INDENT + rest.substring(end).stripLeading();
    }
    lines.add(rest);
    return lines;
  }
}
