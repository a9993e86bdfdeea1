package io.quorate.tools.shell;

import java.time.Instant;
import java.util.regex.Pattern;
import org.jline.reader.impl.history.DefaultHistory;

/** The history of typed statements, without any that may contain a password. */
final class DiscreetHistory extends DefaultHistory {
  /** Also matches a statement about a role in which the keyword PASSWORD is misspelt. */
  private static final Pattern SECRET =
      Pattern.compile(
          "password|\\blogin\\s+\\S+\\s+\\S|\\b(create|alter)\\s+(role|user)\\b.*['$]",
          Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

  @Override
  public void add(Instant time, String line) {
    if (!mayHavePassword(line)) {
      super.add(time, line);
    }
  }

  static boolean mayHavePassword(String statement) {
    return SECRET.matcher(statement).find();
  }
}
