package io.quorate.node.clients;

import io.quorate.coordinator.tracing.Trace;
import io.quorate.coordinator.tracing.Tracing;
import io.quorate.cql.parser.PasswordText;
import io.quorate.cql.request.ExecutedStatement;
import io.quorate.protocol.Envelope;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Traces requests of clients: those whose client asks for it, and a random share of all requests.
 * The kinds of requests and the names of their parameters are those of Cassandra. Values that are
 * bound to markers are not recorded. Safe for concurrent use.
 *
 * @param tracing keeps the traces
 */
record RequestTracer(Tracing tracing) {
  /** A trace keeps less of a text than this. */
  private static final int SEARCHED_LENGTH = 8 << 10;

  /**
   * Starts the trace of a request. Returns null if it is not traced.
   *
   * @param receivedNanos time at which the request was received
   */
  @Nullable Trace begin(
      Envelope envelope, Request request, InetSocketAddress client, long receivedNanos) {
    if (!envelope.isTraced() && !tracing.chooses()) {
      return null;
    }
    Trace trace =
        tracing.begin(envelope.isTraced(), client.getAddress(), kind(request), receivedNanos);
    switch (request) {
      case Request.Query query -> {
        trace.parameter("query", unparsed(query.query()));
        parameters(query.parameters(), trace);
      }
      case Request.Execute execute -> parameters(execute.parameters(), trace);
      case Request.Batch batch -> parameters(batch.parameters(), trace);
      case Request.Prepare prepare -> trace.parameter("query", unparsed(prepare.query()));
      case Request other -> {}
    }
    return trace;
  }

  /** Returns a text without passwords. A planned statement replaces the text. */
  private static String unparsed(String text) {
    return PasswordText.hidden(text.substring(0, Math.min(text.length(), SEARCHED_LENGTH)));
  }

  private static String kind(Request request) {
    return switch (request) {
      case Request.Query query -> "Execute CQL3 query";
      case Request.Execute execute -> "Execute CQL3 prepared query";
      case Request.Batch batch -> "Execute batch of CQL3 queries";
      case Request.Prepare prepare -> "Preparing CQL3 query";
      case Request other -> other.opcode().name();
    };
  }

  private static void parameters(QueryParameters parameters, Trace trace) {
    trace.parameter("consistency_level", parameters.consistency().name());
    trace.parameter("serial_consistency_level", parameters.serialConsistency().name());
    if (parameters.pageSize() > 0) {
      trace.parameter("page_size", Integer.toString(parameters.pageSize()));
    }
  }

  /** Adds the statement, which is planned now. */
  static void planned(Trace trace, ExecutedStatement statement) {
    trace.parameter("query", statement.text());
    trace.add("planned: " + statement.way());
  }

  /**
   * Ends a trace.
   *
   * @param response the response that the client gets now
   * @param tombstones number of tombstones that a read has met
   */
  void end(Trace trace, Response response, int tombstones) {
    tracing.end(
        trace,
        switch (response) {
          // The message quotes the statement, which may have a password.
          case Response.Failure failure when failure.code() == ErrorCode.SYNTAX_ERROR ->
              "the request has failed: its syntax is wrong";
          case Response.Failure failure -> "the request has failed: " + failure.message();
          case Response.Rows rows ->
              "the response has "
                  + count(rows.rowCount(), "row")
                  + (tombstones == 0 || !trace.showsAmounts()
                      ? ""
                      : ", after " + count(tombstones, "tombstone"));
          case Response other -> "the request is complete";
        });
  }

  private static String count(int count, String what) {
    return count + " " + what + (count == 1 ? "" : "s");
  }
}
