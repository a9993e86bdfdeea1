package io.quorate.migrate.schema;

import java.util.List;

/**
 * A statement that changes the target.
 *
 * @param subject the object that it creates or changes, as in a {@link Remark}
 * @param cql may contain the hash of a password
 * @param isRequired whether the migration ends if the target refuses the statement
 * @param inParts for a table that the target refuses: a statement that creates it with few options,
 *     and one for each other option
 */
public record PlannedStatement(
    String subject, String cql, boolean isRequired, List<PlannedStatement> inParts) {
  static PlannedStatement of(String subject, String cql) {
    return new PlannedStatement(subject, cql, false, List.of());
  }

  static PlannedStatement required(String subject, String cql) {
    return new PlannedStatement(subject, cql, true, List.of());
  }

  boolean changesSchema() {
    return !cql.matches("(?s)(CREATE ROLE|GRANT|ADD IDENTITY) .*");
  }

  @Override
  public String toString() {
    return withoutHashes(cql);
  }

  static String withoutHashes(String text) {
    return text.replaceAll("\\$\\w{1,2}\\$[^'\\s]*", "…");
  }
}
