package io.quorate.tools.cli;

import java.util.Map;
import org.jline.terminal.Terminal;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStyle;

/** The colours of the shell. They are among the basic ones, which fit a light and a dark theme. */
public enum Colour {
  HEADING(AttributedStyle.BOLD),
  FAINT(AttributedStyle.DEFAULT.faint()),
  WARNING(AttributedStyle.DEFAULT.foreground(AttributedStyle.YELLOW)),
  ERROR(AttributedStyle.DEFAULT.foreground(AttributedStyle.RED)),
  KEYWORD(AttributedStyle.BOLD),
  STRING(AttributedStyle.DEFAULT.foreground(AttributedStyle.GREEN));

  @SuppressWarnings("ImmutableEnumChecker") // a style is immutable
  private final AttributedStyle style;

  Colour(AttributedStyle style) {
    this.style = style;
  }

  /**
   * Returns whether a terminal gets colours.
   *
   * @param environment turns them off with {@code NO_COLOR}, see no-color.org
   */
  public static boolean areWanted(String terminalType, Map<String, String> environment) {
    return !terminalType.startsWith(Terminal.TYPE_DUMB)
        && environment.getOrDefault("NO_COLOR", "").isEmpty();
  }

  public AttributedString of(String text) {
    return new AttributedString(text, style);
  }
}
