package io.quorate.cql;

import io.quorate.cql.request.ExecutedStatement;
import io.quorate.metadata.TableMetadata;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Describes a batch that a client has sent as several statements. */
record BatchText(List<PlannedStatement> statements) implements ExecutedStatement {
  /** A batch can have thousands of statements. */
  private static final int SHOWN = 10;

  /** A short batch can name a long prepared statement many times. */
  private static final int SHOWN_LENGTH = 500;

  @Override
  public Subject subject() {
    return Subject.ROWS;
  }

  @Override
  public @Nullable String keyspace() {
    return statements.isEmpty() ? null : statements.getFirst().keyspace();
  }

  @Override
  public boolean usesAny(Set<String> keyspaces) {
    return statements.stream().anyMatch(statement -> statement.usesAny(keyspaces));
  }

  @Override
  public String text() {
    String shown =
        statements.stream()
            .limit(SHOWN)
            .map(PlannedStatement::text)
            .map(text -> text.substring(0, Math.min(SHOWN_LENGTH, text.length())))
            .collect(Collectors.joining("; "));
    return "batch of " + statements.size() + " statements: " + shown;
  }

  @Override
  public String tables() {
    return statements.stream()
        .flatMap(statement -> statement.plan().tables().stream())
        .map(TableMetadata::toString)
        .distinct()
        .collect(Collectors.joining(", "));
  }

  @Override
  public String way() {
    return "writing a batch to " + tables();
  }
}
