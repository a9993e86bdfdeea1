package io.quorate.tools.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jline.utils.WCWidth;

/** The width of text on a terminal. Chinese characters take two columns, and accents none. */
public final class TextWidth {
  private TextWidth() {}

  public static int of(String text) {
    return text.codePoints().map(TextWidth::of).sum();
  }

  public static int of(int codePoint) {
    return Math.max(0, WCWidth.wcwidth(codePoint));
  }

  /** Breaks each line of a text as {@link #lines} does. */
  public static String wrap(String text, int columns) {
    return text.lines()
        .flatMap(line -> lines(line, columns).stream())
        .collect(Collectors.joining("\n"));
  }

  /** Breaks a line between words. A word longer than a line stays whole, so it can be copied. */
  public static List<String> lines(String line, int columns) {
    List<String> lines = new ArrayList<>();
    List<String> words = new ArrayList<>();
    long width = 0;
    for (String word : line.split(" ", -1)) {
      if (!words.isEmpty() && width + of(word) > columns) {
        lines.add(String.join(" ", words));
        words.clear();
        width = 0;
      }
      words.add(word);
      width += of(word) + 1;
    }
    lines.add(String.join(" ", words));
    return lines;
  }
}
