package io.quorate.tools.shell;

import io.quorate.protocol.types.Identifiers;
import io.quorate.tools.cli.Colour;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jline.reader.LineReader;
import org.jline.reader.impl.DefaultHighlighter;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStringBuilder;

/** Colours the keywords, strings and comments of a statement while it is typed. */
final class InputColours extends DefaultHighlighter {
  private static final Pattern WORD = Pattern.compile("\\w+");
  private static final Pattern TRANSACTION = Pattern.compile("(?i)\\s*BEGIN\\s+TRANSACTION\\b");

  /** The keywords of a transaction. Elsewhere they are names. */
  private static final Pattern OF_TRANSACTION =
      Pattern.compile("(?i)TRANSACTION|LET|THEN|ELSE|END|COMMIT");

  @Override
  public AttributedString highlight(LineReader reader, String buffer) {
    // JLine marks the match of a search and the selected region, and escapes control characters.
    AttributedString marked = super.highlight(reader, buffer);
    return marked.equals(new AttributedString(buffer)) ? of(buffer) : marked;
  }

  static AttributedString of(String text) {
    AttributedStringBuilder coloured = new AttributedStringBuilder();
    Matcher word = WORD.matcher(text);
    boolean isTransaction = TRANSACTION.matcher(text).lookingAt();
    for (int at = 0, end; at < text.length(); at = end) {
      boolean isWord = word.region(at, text.length()).lookingAt();
      end = isWord ? word.end() : StatementSplitter.afterToken(text, at);
      end = end < 0 ? text.length() : end;
      String token = text.substring(at, end);
      if (isWord
          && (isReserved(token) || (isTransaction && OF_TRANSACTION.matcher(token).matches()))) {
        coloured.append(Colour.KEYWORD.of(token));
      } else if (token.startsWith("'") || token.startsWith("$$")) {
        coloured.append(Colour.STRING.of(token));
      } else if (StatementSplitter.isComment(text, at)) {
        coloured.append(Colour.FAINT.of(token));
      } else {
        coloured.append(token);
      }
    }
    return coloured.toAttributedString();
  }

  private static boolean isReserved(String word) {
    String name = word.toLowerCase(Locale.ROOT);
    return Character.isLetter(name.charAt(0)) && !Identifiers.quoteIfNeeded(name).equals(name);
  }
}
