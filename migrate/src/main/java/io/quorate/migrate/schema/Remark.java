package io.quorate.migrate.schema;

/**
 * A fact about a migration that its user must know.
 *
 * @param subject the name of a keyspace, role or other object, without quotes
 * @param text does not repeat the subject, so that equal remarks can be printed together
 */
public record Remark(Kind kind, String subject, String text) {
  /** The kinds, from the most serious one. */
  public enum Kind {
    /** The migration does not begin. */
    CONFLICT,
    /** The object is left behind, and the rest is moved. */
    CANNOT_MOVE,
    /** The object is moved with a change. */
    CONVERTED,
    /** Anything else. */
    NOTE
  }

  static Remark conflict(String subject, String text) {
    return new Remark(Kind.CONFLICT, subject, text);
  }

  static Remark cannotMove(String subject, String text) {
    return new Remark(Kind.CANNOT_MOVE, subject, text);
  }

  static Remark converted(String subject, String text) {
    return new Remark(Kind.CONVERTED, subject, text);
  }

  static Remark note(String subject, String text) {
    return new Remark(Kind.NOTE, subject, text);
  }
}
