package io.quorate.metadata.schema;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.quorate.protocol.types.InvalidValueException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/**
 * A regular expression in the schema. RE2/J matches it without backtracking, so the time grows only
 * with the size of the pattern times the length of the value. RE2/J has no limit for the work of
 * compiling, so a pattern is checked first.
 *
 * <p>Safe for concurrent use. All plans share the pattern, which is compiled at its first use.
 */
public final class Regexp {
  /**
   * The most characters, classes and groups of a pattern whose repetitions are written out. RE2/J
   * recurses for each of them, so the stack of a shard sets this limit.
   */
  private static final int MAX_SIZE = 500;

  /** Splits a pattern as RE2 does. A class with a further {@code [} is not one token. */
  private static final java.util.regex.Pattern TOKEN =
      java.util.regex.Pattern.compile(
          """
          (?sx) \\{ (?!0\\d) (?:\\d+,)? (?!0\\d) (?<count>\\d{1,9}) ,? }
          | (?<modifier> [*+?] | \\(\\?[a-zA-Z-]*\\) | \\\\Q\\\\E )
          | \\\\Q (?<quoted>.*?) (?:\\\\E|\\z)
          | \\[ \\^?+ ]?+ (?: \\\\. | [^\\]\\[\\\\] )*+ ]
          | \\\\x\\{\\w*} | \\\\. | .
          """);

  private final String text;
  private volatile @Nullable Pattern compiled;

  public Regexp(String text) {
    this.text = text;
  }

  public String text() {
    return text;
  }

  /**
   * Returns the most steps that a match takes for each byte of a value.
   *
   * @throws InvalidValueException if the pattern is wrong or too large
   */
  public int stepsPerByte() {
    return compiled().programSize();
  }

  /** Returns whether the pattern matches a whole text in UTF-8. */
  public boolean matches(byte[] value) {
    return compiled().matches(value);
  }

  private Pattern compiled() {
    Pattern pattern = compiled;
    if (pattern == null) {
      checkCaseFolding();
      checkSize();
      try {
        pattern = Pattern.compile(text);
      } catch (PatternSyntaxException e) {
        throw refusal(e.getDescription());
      }
      compiled = pattern;
    }
    return pattern;
  }

  /** RE2/J 1.8 loops for ever when it folds U+1C80 to U+1C88, also as a part of a range. */
  private void checkCaseFolding() {
    if (text.matches("(?s).*\\(\\?[msU]*i.*")
        && (text.contains("\\x{") || text.chars().anyMatch(character -> character > 127))) {
      throw refusal("with the flag i, all characters must be ASCII");
    }
  }

  /** Refuses a pattern such as <code>((a{1000}){1000}){1000}</code>, which would fill the heap. */
  private void checkSize() {
    Deque<Long> beforeGroups = new ArrayDeque<>();
    long size = 0;
    long ofLastItem = 1;
    for (Matcher token = TOKEN.matcher(text); token.find(); ) {
      long before = size;
      if (token.group("count") != null) {
        size += ofLastItem * Math.max(0, Long.parseLong(token.group("count")) - 1);
        ofLastItem += size - before;
      } else if (token.group("modifier") != null) {
        size++;
        ofLastItem++;
      } else if (token.group().equals("[")) {
        throw refusal("a class has no end, or contains a [ without a backslash");
      } else if (token.group().equals(")") && !beforeGroups.isEmpty()) {
        ofLastItem = size - beforeGroups.pop();
      } else {
        if (token.group().equals("(")) {
          beforeGroups.push(before);
        }
        size += token.group("quoted") == null ? 1 : token.group("quoted").length();
        ofLastItem = 1;
      }
      if (size > MAX_SIZE) {
        throw refusal("with all its repetitions, it has more than " + MAX_SIZE + " parts");
      }
    }
  }

  private InvalidValueException refusal(String reason) {
    return new InvalidValueException(
        "String " + this + " is not a valid regular expression: " + reason);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Regexp that && text.equals(that.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  /** Returns the pattern as a literal of CQL. */
  @Override
  public String toString() {
    return "'" + text.replace("'", "''") + "'";
  }
}
