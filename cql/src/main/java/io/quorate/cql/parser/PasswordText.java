package io.quorate.cql.parser;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds and hides passwords in a statement that may be invalid: for errors, traces and the history
 * of the shell. A password may then lack its quotes, or follow a misspelt keyword. So this class
 * hides too much rather than too little. Stateless.
 */
public final class PasswordText {
  /** A password may be anywhere after this. */
  private static final Pattern BEGINNING =
      Pattern.compile(
          "(?i)\\b(create|alter)\\s++(role|user)\\b(\\s++if(\\s++not)?\\s++exists)?\\s*+\\w*+"
              + "|\\bwith\\s++(hashed\\s++)?password\\b"
              + "|(^|;)\\s*+login\\s++\\S++");

  /**
   * A password may also be anywhere after its keyword in a statement that begins in an unknown way.
   * In the statements that are excepted here, the word is the name of a column.
   */
  private static final Pattern MISSPELT =
      Pattern.compile(
          "(?i)(^|;)(?!\\s*+(select|insert|update|delete|begin|explain|(create|alter)\\s++"
              + "(table|columnfamily|type|index|custom|materialized))\\b)[^;]*?pass?wo?r?d");

  private static final Pattern MENTION = Pattern.compile("(?i)password");
  private static final Pattern LOGIN = Pattern.compile("(?i)\\blogin\\s++[^\\s=]++\\s++\\S");
  private static final Pattern STRING =
      Pattern.compile("(?s)'[^']*+'?|\"[^\"]*+\"?|\\$\\$.*?(\\$\\$|\\z)");
  private static final Pattern WORD = Pattern.compile("[^\\s'\"=;]++");
  private static final Pattern KEYWORD =
      Pattern.compile(
          "(?i)with|and|hashed|generated|password|token|login|(no)?superuser|options|access|to|from"
              + "|all|datacenters|cidrs|true|false|null");

  private PasswordText() {}

  public static boolean mayBeIn(String statement) {
    return MENTION.matcher(statement).find()
        || LOGIN.matcher(statement).find()
        || !hidden(statement).equals(statement);
  }

  /** Returns a text of the same length and with the same lines, which has asterisks for secrets. */
  public static String hidden(String statement) {
    Matcher beginning = BEGINNING.matcher(statement);
    if (beginning.find()) {
      // A misspelt statement may precede this one.
      String before = hidden(statement.substring(0, beginning.start()));
      return hiddenFrom(beginning.end(), before + statement.substring(beginning.start()));
    }
    Matcher misspelt = MISSPELT.matcher(statement);
    String text = misspelt.find() ? hiddenFrom(misspelt.end(), statement) : statement;
    Matcher mention = MENTION.matcher(statement);
    if (!mention.find()) {
      return text;
    }
    // After a stray apostrophe, the password seems to stand between two strings.
    boolean hasStrayQuote = statement.chars().filter(c -> c == '\'').count() % 2 == 1;
    return withoutStrings(hasStrayQuote ? hiddenFrom(mention.end(), text) : text);
  }

  private static String hiddenFrom(int start, String statement) {
    return statement.substring(0, start)
        + WORD.matcher(withoutStrings(statement.substring(start)))
            .replaceAll(word ->
                KEYWORD.matcher(word.group()).matches()
                    ? word.group()
                    : "*".repeat(word.group().length()));
  }

  private static String withoutStrings(String text) {
    return STRING
        .matcher(text)
        .replaceAll(string -> {
          char[] shown = string.group().toCharArray();
          for (int i = 0; i < shown.length; i++) {
            shown[i] = "'\"\r\n".indexOf(shown[i]) < 0 ? '*' : shown[i];
          }
          return new String(shown);
        });
  }
}
