package io.quorate.tools.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tools.cli.Colour;
import io.quorate.tools.cli.TextWidth;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

/** If this breaks, a long result scrolls out of sight, or a line breaks inside a word. */
class ScreenPagerTest {
  /** Prints lines on a screen of 3 rows and 4 columns. A pause appears as {@code |}. */
  private static String page(String keys, String... lines) {
    StringWriter screen = new StringWriter();
    ScreenPager pager = new ScreenPager(screen, () -> 3, () -> 4, keys.chars().iterator()::nextInt);
    PrintWriter out = new PrintWriter(pager);
    pager.page(() -> List.of(lines).forEach(out::println));
    out.print(">");
    return screen.toString().replace(ScreenPager.PROMPT, "|").replaceAll("\r|\\e\\[\\d*[mK]", "");
  }

  @Test
  void eachKeyShowsItsShare() {
    assertThat(page("", "1", "2")).isEqualTo("1\n2\n>");
    assertThat(page("x \rq", "1", "2", "3", "4", "5", "6")).isEqualTo("1\n2\n|3\n4\n|5\n|>");
    assertThat(page("a", "1", "2", "3", "4", "5")).isEqualTo("1\n2\n|3\n4\n5\n>");
  }

  @Test
  void wrappedLinesCountButColoursDoNot() {
    assertThat(page(" ", "123456789")).isEqualTo("12345678\n|9\n>");
    assertThat(page("q", "日本語", "2")).isEqualTo("日本語\n|>");
    assertThat(page("", Colour.ERROR.of("1234").toAnsi(), "2")).isEqualTo("1234\n2\n>");
  }

  @Test
  void linesBreakBetweenWords() {
    assertThat(TextWidth.lines("a  bc de /a/long/path 日本 語", 5))
        .containsExactly("a  bc", "de", "/a/long/path", "日本", "語");
  }
}
