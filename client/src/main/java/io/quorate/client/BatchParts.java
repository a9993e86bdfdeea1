package io.quorate.client;

import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The statements of a batch. Immutable. */
record BatchParts(Request.Batch.Kind kind, List<Statement> statements) {
  /** The protocol has two bytes for the number. */
  static final int MAX_STATEMENTS = 0xFFFF;

  BatchParts {
    statements = List.copyOf(statements);
    if (statements.isEmpty() || statements.size() > MAX_STATEMENTS) {
      throw new IllegalArgumentException(
          "a batch must have 1 to " + MAX_STATEMENTS + " statements, not " + statements.size());
    }
    for (Statement statement : statements) {
      if (statement.batch() != null) {
        throw new IllegalArgumentException("a batch cannot contain a batch");
      }
      if (statement.hasOptions()) {
        throw new IllegalArgumentException(
            "a statement in a batch cannot have its own options; set them on the batch: "
                + statement);
      }
    }
  }

  TextKind textKind() {
    return statements.stream().allMatch(Statement::isUnconditionalWrite)
        ? TextKind.WRITE
        : TextKind.CONDITIONAL;
  }

  boolean isUnbound() {
    return statements.stream().anyMatch(Statement::isUnbound);
  }

  /** Returns a batch of the same kind, in which each statement is changed. */
  BatchParts map(UnaryOperator<Statement> change) {
    return new BatchParts(kind, statements.stream().map(change).toList());
  }

  /** The prepared statements, each once. */
  List<PreparedStatement> prepared() {
    return statements.stream()
        .flatMap(each -> Stream.ofNullable(each.prepared()))
        .distinct()
        .toList();
  }

  Request request(QueryParameters parameters) {
    return new Request.Batch(kind, statements.stream().map(BatchParts::part).toList(), parameters);
  }

  private static Request.Batch.Statement part(Statement statement) {
    PreparedStatement prepared = statement.prepared();
    return prepared == null
        ? new Request.Batch.Text(statement.text(), statement.values())
        : new Request.Batch.Prepared(prepared.id(), statement.values());
  }

  /** The CQL text, without the values. Equal statements are written once. */
  @Override
  public String toString() {
    String begin = kind == Request.Batch.Kind.LOGGED ? "BEGIN BATCH " : "BEGIN " + kind + " BATCH ";
    return statements.stream()
        .map(Statement::toString)
        .distinct()
        .collect(Collectors.joining("; ", begin, "; APPLY BATCH"));
  }
}
