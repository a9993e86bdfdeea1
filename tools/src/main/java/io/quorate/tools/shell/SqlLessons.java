package io.quorate.tools.shell;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Explains in one sentence why CQL lacks a piece of SQL, and what to write instead. Pure. */
final class SqlLessons {
  /** A habit of SQL, as a pattern for a statement whose strings and quoted names are empty. */
  private record Lesson(Pattern habit, String sentence) {
    Lesson(String habit, String sentence) {
      this(Pattern.compile(habit, Pattern.CASE_INSENSITIVE | Pattern.DOTALL), sentence);
    }
  }

  private static final List<Lesson> LESSONS =
      List.of(
          new Lesson(
              "^SELECT\\b.*\\bJOIN\\s+[\\w\"]",
              """
              CQL has no JOIN, because the rows of two tables are on different nodes:
              store the columns that a query needs together in one table.\
              """),
          new Lesson(
              "^(?>.*?\\b(?:WHERE|IF)\\b).*\\bOR\\b",
              """
              CQL has no OR: write column IN (1, 2) for several values of one column,
              or send one statement for each condition.\
              """),
          new Lesson(
              "\\bOFFSET\\s+[\\d?:]",
              """
              CQL has no OFFSET, because it would read all skipped rows: results come in
              pages, or continue after the last row with WHERE clustering_column > value.\
              """),
          new Lesson(
              "^(?:CREATE|ALTER)\\b.*\\b(?:VARCHAR|CHAR|TEXT)\\s*\\(\\s*\\d",
              "Strings have no maximum length in CQL: write text, without a number."),
          new Lesson(
              "^(?:CREATE|ALTER|DROP)\\s+DATABASE\\b",
              """
              A database is a keyspace in CQL, and says how many nodes store each row:
              see HELP CREATE KEYSPACE.\
              """),
          new Lesson(
              "(?:[=<>]|\\b(?:VALUES|IN)\\s*\\((?:[^()]*,)?)\\s*\"\"(?!\\s*+[-+.(\"])",
              "Double quotes are for names in CQL: put strings in single quotes, as in 'anna'."));

  private SqlLessons() {}

  /** Returns the sentence for a statement with a syntax error; null if there is none. */
  static @Nullable String of(String statement) {
    String bare = bare(StatementSplitter.withoutComments(statement).strip());
    return LESSONS.stream()
        .filter(lesson -> lesson.habit().matcher(bare).find())
        .map(Lesson::sentence)
        .findFirst()
        .orElse(null);
  }

  /** Empties strings and quoted names, whose words are no keywords. */
  private static String bare(String statement) {
    StringBuilder bare = new StringBuilder();
    for (int at = 0, end; at < statement.length(); at = end) {
      end = StatementSplitter.afterToken(statement, at);
      if (end < 0) {
        break;
      }
      char first = statement.charAt(at);
      bare.append(first);
      if (end > at + 1) {
        bare.append(first);
      }
    }
    return bare.toString();
  }
}
