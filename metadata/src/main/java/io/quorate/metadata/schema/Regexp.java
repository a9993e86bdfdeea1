package io.quorate.metadata.schema;

import static java.util.stream.Collectors.joining;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.quorate.protocol.types.InvalidValueException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.stream.IntStream;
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

  /** An escape, with the parts of those that only Java knows. It takes the hyphen before it. */
  private static final java.util.regex.Pattern ESCAPE =
      java.util.regex.Pattern.compile(
          """
          (?sx) (?<hyphen>-?) (?: \\\\ (?<letter>[pP]) \\{
              (?: (?<posix> Lower|Upper|ASCII|Alpha|Digit|Alnum|Punct|Graph|Print|Blank|Cntrl|XDigit|Space)
                | (?:Is|sc=|script=|gc=|general_category=) (?<unicode>\\w+) ) }
            | \\\\u (?![dD][89a-fA-F]) (?<hex>\\p{XDigit}{4}) )
          | \\\\.
          """);

  /** A quoted text, a class, or a text without either. */
  private static final java.util.regex.Pattern PART =
      java.util.regex.Pattern.compile(
          """
          (?sx) (?<quoted> \\\\Q .*? (?:\\\\E|\\z) )
          | (?<class> \\[ \\^?+ ]?+ (?: \\\\. | [^\\]\\[\\\\] )*+ ] )
          | (?: \\\\[^Q] | [^\\[\\\\] )++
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

  /**
   * Refuses a class with {@code &&}, which is an intersection in Java, but two characters in RE2.
   * Only new patterns are checked, because release 0.3.0 has accepted it.
   */
  public Regexp withoutIntersection() {
    if (PART.matcher(text)
        .results()
        .anyMatch(part ->
            part.group("class") != null
                && part.group().replaceAll("(?s)\\\\.", "_").contains("&&"))) {
      throw refusal("a class cannot have an intersection (&&)");
    }
    return this;
  }

  private String inRe2Syntax() {
    return replaced(
        PART,
        text,
        part ->
            part.group("quoted") != null
                ? part.group()
                : replaced(ESCAPE, part.group(), it -> escape(it, part.group("class") != null)));
  }

  private static String replaced(
      java.util.regex.Pattern pattern, String text, Function<MatchResult, String> replacement) {
    return pattern
        .matcher(text)
        .replaceAll(found -> Matcher.quoteReplacement(replacement.apply(found)));
  }

  private static String escape(MatchResult escape, boolean isInClass) {
    String hyphen = escape.group("hyphen");
    if (escape.group("hex") != null) {
      return hyphen + "\\x{" + escape.group("hex") + "}";
    } else if (escape.group("unicode") != null) {
      return hyphen + "\\" + escape.group("letter") + "{" + escape.group("unicode") + "}";
    } else if (escape.group("posix") == null) {
      return escape.group();
    }
    boolean isNegated = escape.group("letter").equals("P");
    if (!isInClass) {
      return hyphen + (isNegated ? "[^" : "[") + ranges(escape.group("posix"), false) + "]";
    }
    // The hyphen must not form a range with the first character of the class.
    return (hyphen.isEmpty() ? "" : "\\-") + ranges(escape.group("posix"), isNegated);
  }

  /** Returns the characters of a POSIX class, which are all in ASCII, or the other characters. */
  private static String ranges(String posix, boolean isNegated) {
    String ascii = IntStream.range(0, 128).mapToObj(Character::toString).collect(joining());
    return java.util.regex.Pattern.compile((isNegated ? "\\P{" : "\\p{") + posix + "}+")
        .matcher(ascii)
        .results()
        .map(range -> "\\x%02x-\\x%02x".formatted(range.start(), range.end() - 1))
        .collect(joining("", "", isNegated ? "\\x80-\\x{10FFFF}" : ""));
  }

  private Pattern compiled() {
    Pattern pattern = compiled;
    if (pattern == null) {
      String re2 = inRe2Syntax();
      checkCaseFolding(re2);
      checkSize(re2);
      try {
        pattern = Pattern.compile(re2);
      } catch (PatternSyntaxException e) {
        boolean namesEscape = e.getPattern().startsWith("\\") && !e.getPattern().equals(re2);
        throw refusal(e.getDescription() + (namesEscape ? " " + e.getPattern() : ""));
      }
      compiled = pattern;
    }
    return pattern;
  }

  /** RE2/J 1.8 loops for ever when it folds U+1C80 to U+1C88, also as a part of a range. */
  private void checkCaseFolding(String re2) {
    if (re2.matches("(?s).*\\(\\?[msU]*i.*")
        && (re2.contains("\\x{") || re2.chars().anyMatch(character -> character > 127))) {
      throw refusal("with the flag i, all characters must be ASCII");
    }
  }

  /** Refuses a pattern such as <code>((a{1000}){1000}){1000}</code>, which would fill the heap. */
  private void checkSize(String re2) {
    Deque<Long> beforeGroups = new ArrayDeque<>();
    long size = 0;
    long ofLastItem = 1;
    for (Matcher token = TOKEN.matcher(re2); token.find(); ) {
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
