package io.quorate.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.fuzz.FuzzTarget.Parser;
import io.quorate.fuzz.ValueFuzzing.Column;
import io.quorate.metadata.roles.Seal;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.CausalContext;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.CustomPayload;
import io.quorate.protocol.Envelope;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Md5;
import io.quorate.protocol.Opcode;
import io.quorate.protocol.ProtocolVersion;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import io.quorate.protocol.ResponseCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Requests to a running node. Each must get a response, and none the error of a server's bug. */
final class ClientFuzzing {
  private static final int HEADER_BYTES = 9;
  private static final int SEED_PAGES = 12;
  private static final QueryParameters AT_ONE = QueryParameters.of(ConsistencyLevel.ONE);

  private ClientFuzzing() {}

  private static void check(Envelope response) {
    if (response.opcode() == Opcode.ERROR
        && ResponseCodec.decode(response, null) instanceof Response.Failure failure) {
      if (failure.code() == ErrorCode.SERVER_ERROR) {
        throw new AssertionError(failure.message());
      }
      throw new Refused(failure.message());
    }
  }

  static List<byte[]> statementSeeds() {
    return FuzzedNodes.script("schema", "rows", "queries", "changes").stream()
        .map(cql -> cql.getBytes(UTF_8))
        .toList();
  }

  static Parser statements() {
    FuzzedNodes node = new FuzzedNodes(1);
    return input ->
        check(node.send(FuzzedNodes.frame(new Request.Query(new String(input, UTF_8), AT_ONE))));
  }

  static Parser json() {
    FuzzedNodes node = new FuzzedNodes(1);
    return input -> {
      String cql = update(Inputs.choice(input, ValueFuzzing.COLUMNS), "from_json(?)");
      BoundValues text = BoundValues.of(List.of(Inputs.after(input, 1)));
      check(node.send(FuzzedNodes.frame(new Request.Query(cql, AT_ONE.withValues(text)))));
    };
  }

  private static String update(Column column, String term) {
    String row = column.table().equals("t") ? "k = 7 AND c = 1 AND d = 'a'" : "k = 7";
    return "UPDATE k.%s SET %s = %s WHERE %s".formatted(column.table(), column.name(), term, row);
  }

  /** Sends a request of each kind, and asks for the second page of each query. */
  static void converse(Function<Request, Response> node) {
    node.apply(new Request.Options());
    node.apply(new Request.Startup(Map.of("CQL_VERSION", "3.0.0")));
    node.apply(new Request.AuthResponse("\0anna\0secret".getBytes(UTF_8)));
    node.apply(new Request.Register(List.of(Response.Event.Type.values())));
    for (Column column : ValueFuzzing.COLUMNS) {
      String cql = update(column, "?");
      BoundValues value = BoundValues.of(List.of(ValueFuzzing.read(column, node)));
      Md5 id = ((Response.Prepared) node.apply(new Request.Prepare(cql, null))).statementId();
      node.apply(new Request.Execute(id, id, AT_ONE.withValues(value)));
      if (column.type().isCollection()) {
        node.apply(
            new Request.Batch(
                Request.Batch.Kind.LOGGED,
                List.of(new Request.Batch.Text(cql, value), new Request.Batch.Prepared(id, value)),
                AT_ONE.withTimestamp(1)));
      }
    }
    CausalContext seen = CausalContext.EMPTY.with(1, List.of(new UUID(1, 2), new UUID(3, 4)));
    QueryParameters causal =
        new QueryParameters(
            ConsistencyLevel.ONE,
            BoundValues.NONE,
            false,
            0,
            null,
            ConsistencyLevel.LOCAL_SERIAL,
            QueryParameters.NO_TIMESTAMP,
            null,
            QueryParameters.NO_NOW,
            new CustomPayload(new UUID(5, 6), seen));
    for (String cql : FuzzedNodes.script("queries")) {
      node.apply(new Request.Query(cql, causal));
      if (node.apply(new Request.Query(cql, AT_ONE.withPage(1, null))) instanceof Response.Rows page
          && page.pagingState() != null) {
        // A prepared statement has no text, so most changes hit the paging state.
        Md5 id = ((Response.Prepared) node.apply(new Request.Prepare(cql, null))).statementId();
        node.apply(new Request.Execute(id, id, AT_ONE.withPage(1, page.pagingState())));
      }
    }
  }

  private static Request pageAfter(byte @Nullable [] cursor) {
    BoundValues values = BoundValues.of(Collections.singletonList(cursor));
    return new Request.Query(
        "SELECT * FROM k.t CHANGES AFTER ? LIMIT 2", AT_ONE.withValues(values));
  }

  /** Returns the cursors of the first pages of a change feed, or of those up to an error. */
  static List<byte[]> follow(FuzzedNodes nodes, int pages) {
    List<byte[]> cursors = new ArrayList<>();
    while (cursors.size() < pages
        && nodes.send(pageAfter(cursors.isEmpty() ? null : cursors.getLast()))
            instanceof Response.Rows page) {
      cursors.add(cursorOf(page));
    }
    return cursors;
  }

  private static byte[] cursorOf(Response.Rows page) {
    ByteBuffer rows = ByteBuffer.wrap(page.rows());
    byte[] cursor = {};
    for (int row = 0; row < page.rowCount(); row++) {
      for (ColumnSpec column : page.metadata().columns()) {
        byte[] value = new byte[Math.max(0, rows.getInt())];
        rows.get(value);
        cursor = column.name().equals("[cursor]") ? value : cursor;
      }
    }
    return cursor;
  }

  /** A superuser may send a cursor without its seal, which would hide all changes of its bytes. */
  static List<byte[]> cursorSeeds() {
    FuzzedNodes node = new FuzzedNodes(1);
    Seal seal = node.first().metadata().seal();
    return follow(node, SEED_PAGES).stream()
        .map(cursor -> Checksums.mark(seal.open(new UUID(0, 0), cursor)))
        .toList();
  }

  static Parser cursors() {
    FuzzedNodes node = new FuzzedNodes(1);
    follow(node, SEED_PAGES); // its stamps pass the positions of the seeds
    return input -> check(node.send(FuzzedNodes.frame(pageAfter(Checksums.repair(input)))));
  }

  static List<byte[]> requestSeeds() {
    FuzzedNodes node = new FuzzedNodes(1);
    List<byte[]> seeds = new ArrayList<>();
    converse(request -> {
      // The target for CQL has the requests that are only text.
      if (request.payload() != null
          || !(request instanceof Request.Query || request instanceof Request.Prepare)) {
        seeds.add(Checksums.mark(FuzzedNodes.frame(request)));
      }
      return node.send(request);
    });
    return seeds;
  }

  static Parser requests() {
    FuzzedNodes node = new FuzzedNodes(1);
    converse(node::send); // prepares the statements
    return input -> {
      byte[] frame = Checksums.repair(input);
      if (frame.length < HEADER_BYTES) {
        throw new Refused("a node would wait for the rest of the header");
      }
      ByteBuffer.wrap(frame)
          .put(0, (byte) ProtocolVersion.V4.number())
          .putInt(HEADER_BYTES - Integer.BYTES, frame.length - HEADER_BYTES);
      check(node.send(frame));
    };
  }
}
