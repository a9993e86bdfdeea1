package io.quorate.cql.parser;

import java.util.HashSet;
import java.util.Set;
import org.antlr.v4.runtime.Token;
import org.jspecify.annotations.Nullable;

/**
 * A statement without its values. The statistics of statements are grouped by it.
 *
 * <pre>
 * v = 'anna'    v = 7    v = null    v = :name       v = ?
 * k IN (1, 2)   k IN (?, ?, ?)       k IN ?          k IN (?)
 * s + {1, 2}    l + [1, 2]           m['a']          s + {?}    l + [?]    m[?]
 * BEGIN BATCH A; B; A; A; APPLY BATCH                BEGIN BATCH A; B; APPLY BATCH
 * </pre>
 *
 * @param id a hash that is equal on all nodes. It covers the whole statement, and ignores case,
 *     spaces, comments and the order in a batch
 * @param text on one line; only the beginning of a long statement
 */
public record Fingerprint(long id, String text) {
  /** A longer text is cut off, and ends with an ellipsis. */
  public static final int MAX_LENGTH = 1_000;

  public Fingerprint {
    text = text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH - 1) + "…";
  }

  /** Returns the fingerprint of this statement if its tables are in a default keyspace. */
  public Fingerprint in(String keyspace) {
    long hash = id;
    for (int i = 0; i < keyspace.length(); i++) {
      hash = mix(hash, keyspace.charAt(i));
    }
    return new Fingerprint(hash, text);
  }

  private static long mix(long hash, int next) {
    long product = (hash + next + 1) * 0x9E37_79B9_7F4A_7C15L;
    return product ^ (product >>> 32);
  }

  /** Receives the tokens of a statement while it is parsed. Not thread-safe. */
  static final class Builder {
    private final String source;
    private final StringBuilder text = new StringBuilder();

    /** The hash of the current part: of the statement, or of one entry of a batch. */
    private long hash;

    /** The position of the current part in {@link #text}. */
    private int partStart;

    /** The hashes of the parts that have ended; null unless this is a batch. */
    private @Nullable Set<Long> parts;

    private int previousType = Token.EOF;
    private int previousEnd;

    /** True inside a transaction. Unlike a batch, it keeps its order and its semicolons. */
    private boolean isInTransaction;

    /** True if the next token is the name of a marker. */
    private boolean isMarkerName;

    /** The number of open brackets in a list of values. Its tokens are left out. */
    private int listDepth;

    Builder(String source) {
      this.source = source;
    }

    void add(Token token) {
      int type = token.getType();
      if (type == Token.EOF) {
        return;
      }
      char first = source.charAt(token.getStartIndex());
      if (listDepth > 0 && type != CqlParser.NUMBERS) {
        listDepth += "([{".indexOf(first) >= 0 ? 1 : ")]}".indexOf(first) >= 0 ? -1 : 0;
      } else if (listDepth == 0 && (first != ';' || isInTransaction) && !isMarkerName) {
        separate(token);
        write(token, first);
      }
      isMarkerName = first == ':' && listDepth == 0;
      previousType = type;
      previousEnd = token.getStopIndex() + 1;
    }

    /** Writes the space or the semicolon before a token. */
    private void separate(Token token) {
      boolean beginsPart =
          switch (token.getType()) {
            case CqlLexer.INSERT, CqlLexer.UPDATE, CqlLexer.DELETE, CqlLexer.APPLY -> true;
            default -> false;
          };
      if (token.getType() == CqlLexer.BEGIN) {
        parts = new HashSet<>();
      } else if (token.getType() == CqlLexer.TRANSACTION && previousType == CqlLexer.BEGIN) {
        parts = null;
        isInTransaction = true;
      } else if (token.getType() == CqlLexer.TRANSACTION && previousType == CqlLexer.COMMIT) {
        isInTransaction = false;
      } else if (beginsPart && parts != null) {
        endPart(parts);
      }
      if (!text.isEmpty() && (beginsPart || token.getStartIndex() > previousEnd)) {
        append(' ');
      }
    }

    private void endPart(Set<Long> earlier) {
      if (!earlier.add(hash)) {
        text.setLength(partStart);
      } else if (partStart > 0) {
        append(';');
      }
      hash = 0;
      partStart = text.length();
    }

    private void write(Token token, char first) {
      if (previousType == CqlLexer.IN) {
        listDepth = first == '(' ? 1 : 0;
        write("(?)");
      } else if (first == '[' || first == '{') {
        listDepth = token.getType() == CqlParser.NUMBERS ? 0 : 1;
        write(first == '[' ? "[?]" : "{?}");
      } else if (first == ':' || isValue(token.getType())) {
        // The lexer reads the decrement "c -1" as a name and a negative number.
        write(first == '-' && previousType == CqlLexer.IDENTIFIER ? "-?" : "?");
      } else {
        write(source, token.getStartIndex(), token.getStopIndex() + 1);
      }
    }

    private boolean isValue(int type) {
      return switch (type) {
        case CqlLexer.STRING,
            CqlLexer.INTEGER,
            CqlLexer.FLOAT,
            CqlLexer.BOOLEAN,
            CqlLexer.DURATION,
            CqlLexer.UUID,
            CqlLexer.HEX,
            CqlLexer.NAN,
            CqlLexer.INFINITY ->
            true;
        case CqlLexer.NULL -> previousType != CqlLexer.NOT && previousType != CqlLexer.DEFAULT;
        default -> false;
      };
    }

    private void write(String word) {
      write(word, 0, word.length());
    }

    private void write(String from, int start, int end) {
      boolean isQuoted = from.charAt(start) == '"';
      for (int i = start; i < end; i++) {
        char next = from.charAt(i);
        append(Character.isISOControl(next) ? ' ' : next);
        hash = mix(hash, isQuoted ? next : Character.toLowerCase(next));
      }
    }

    private void append(char next) {
      if (text.length() <= MAX_LENGTH) {
        text.append(next);
      }
    }

    Fingerprint build() {
      long ofParts = parts == null ? 0 : parts.stream().mapToLong(Long::longValue).sum();
      return new Fingerprint(hash + ofParts, text.toString());
    }
  }
}
