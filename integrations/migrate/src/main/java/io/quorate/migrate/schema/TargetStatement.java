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
public record TargetStatement(
    String subject, String cql, boolean isRequired, List<TargetStatement> inParts) {
  static TargetStatement of(String subject, String cql) {
    return new TargetStatement(subject, cql, false, List.of());
  }

  static TargetStatement required(String subject, String cql) {
    return new TargetStatement(subject, cql, true, List.of());
  }

  public boolean createsIndexOrView() {
    return cql.matches("(?s)CREATE (INDEX|CUSTOM INDEX|MATERIALIZED VIEW) .*");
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
