package io.quorate.migrate.schema;

/**
 * A fact about a migration that its user must know.
 *
 * @param subject the name of a keyspace, role or other object, without quotes
 * @param text does not repeat the subject, so that equal remarks can be printed together
 * @param acceptedAs the name for {@code --accept}
 */
public record Remark(Kind kind, String subject, String text, String acceptedAs) {
  public Remark(Kind kind, String subject, String text) {
    this(kind, subject, text, subject);
  }

  /** The kinds, from the most serious one. */
  public enum Kind {
    /** The migration does not begin. */
    CONFLICT,
    /** The object is left behind, and the rest is moved. */
    CANNOT_MOVE,
    /** The target has more than the source, or another definition. It stays as it is. */
    DIFFERS,
    /** The object has something {@link Hidden}. */
    HIDDEN,
    /** The object is moved, but is much slower or less available in the target. */
    COSTLY,
    /** The object is moved with a change. */
    CONVERTED,
    /** Anything else. */
    NOTE;

    /** Returns whether a migration succeeds only if its user accepts the remark by name. */
    public boolean needsAcceptance() {
      return this == CANNOT_MOVE || this == DIFFERS || this == HIDDEN || this == COSTLY;
    }
  }

  static Remark differs(String subject, String text) {
    return new Remark(Kind.DIFFERS, subject, text);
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
