package io.quorate.client;

import java.util.Locale;
import java.util.Set;

/**
 * The kind of a CQL text, which decides its retries, its timestamp and its nodes. Comments, strings
 * and quoted names do not affect it.
 */
enum TextKind {
  READ,
  /** A change of rows without a condition, or a batch of such changes. */
  WRITE,
  CONDITIONAL,
  TRANSACTION,
  OTHER;

  /** The words that can follow the USING clause of a write, and the end of the text. */
  private static final Set<String> AFTER_USING =
      Set.of("SET", "WHERE", "INSERT", "UPDATE", "DELETE", "");

  static TextKind of(String cql) {
    Words words = new Words(cql);
    return switch (words.next().toUpperCase(Locale.ROOT)) {
      case "SELECT" -> READ;
      case "INSERT", "UPDATE", "DELETE" -> ofChange(words);
      case "BEGIN" -> words.next().equalsIgnoreCase("TRANSACTION") ? TRANSACTION : ofChange(words);
      default -> OTHER;
    };
  }

  static boolean isUse(String cql) {
    return new Words(cql).next().equalsIgnoreCase("USE");
  }

  /** IF is reserved, so it is never a name. */
  private static TextKind ofChange(Words words) {
    for (String word = words.next(); !word.isEmpty(); word = words.next()) {
      if (word.equalsIgnoreCase("IF")) {
        return CONDITIONAL;
      }
    }
    return WRITE;
  }

  /**
   * Returns whether a write has {@code USING TIMESTAMP}. In a batch, it must apply to all parts.
   */
  static boolean hasTimestamp(String cql) {
    Words words = new Words(cql);
    String previous = words.next();
    while (true) {
      String word = words.next().toUpperCase(Locale.ROOT);
      if (AFTER_USING.contains(word)) {
        return false;
      }
      if (word.equals("TIMESTAMP") && (previous.equals("USING") || previous.equals("AND"))) {
        return true;
      }
      previous = word;
    }
  }

  /** The keywords and unquoted names of a text. */
  private static final class Words {
    private final String cql;
    private int position;

    Words(String cql) {
      this.cql = cql;
    }

    /** Returns an empty string at the end. */
    String next() {
      while (position < cql.length() && !Character.isLetter(cql.charAt(position))) {
        if (cql.startsWith("--", position) || cql.startsWith("//", position)) {
          while (position < cql.length() && "\r\n".indexOf(cql.charAt(position)) < 0) {
            position++;
          }
        } else if (!(skip("/*", "*/") || skip("'", "'") || skip("\"", "\"") || skip("$$", "$$"))) {
          position++;
        }
      }
      int begin = position;
      while (position < cql.length()
          && (Character.isLetterOrDigit(cql.charAt(position)) || cql.charAt(position) == '_')) {
        position++;
      }
      return cql.substring(begin, position);
    }

    private boolean skip(String opening, String closing) {
      if (!cql.startsWith(opening, position)) {
        return false;
      }
      int end = cql.indexOf(closing, position + opening.length());
      position = end < 0 ? cql.length() : end + closing.length();
      return true;
    }
  }
}
