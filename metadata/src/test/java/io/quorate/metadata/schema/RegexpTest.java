package io.quorate.metadata.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.protocol.types.InvalidValueException;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, a pattern in a constraint can stall or stop a node. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RegexpTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "((a{1000}){1000}){1000}",
        "(a{1,100}|b){100,}",
        "(a{100}[)(]\\)){100}",
        "(a{100})(?i){100}",
        "(a{100})\\Q\\E{100}",
        "(\\Q)aaaaaaaaa\\E){100}",
        "({,1}{01}){100}",
        "[!-[:alpha:](a{100}){100}]",
        "(?i)\\x{1C80}",
        "(?si:[a-￿])",
        "(?i)\\u1C80",
        "[!-\\p{Alpha}](\\p{Digit}{100}){100}",
        "(a)\\1",
        "a)"
      })
  void patternsThatAreCostlyToCompileAreRefused(String pattern) {
    assertThatThrownBy(() -> new Regexp(pattern).stepsPerByte())
        .isInstanceOf(InvalidValueException.class);
  }

  @Test
  void usualPatternsMeanTheSameAsInJava() {
    List<String> patterns =
        List.of(
            "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}",
            "(?i)[\\w.+-]{1,64}@([a-z0-9-]{1,63}\\.)+[a-z]{2,}",
            "(?:\\d{1,3}\\.){3}\\d{1,3}",
            "[]\\[a-zé]+",
            "(?i)k.*");
    List<String> values =
        List.of(
            "123e4567-e89b-12d3-a456-426614174000",
            "Anna@Example.org",
            "10.0.0.1",
            "[né]",
            "Kᲀ",
            "ᲀ");
    for (String pattern : patterns) {
      assertThat(
              values.stream().filter(value -> new Regexp(pattern).matches(value.getBytes(UTF_8))))
          .isNotEmpty()
          .isEqualTo(values.stream().filter(value -> value.matches(pattern)).toList());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Lower",
        "Upper",
        "ASCII",
        "Alpha",
        "Digit",
        "Alnum",
        "Punct",
        "Graph",
        "Print",
        "Blank",
        "Cntrl",
        "XDigit",
        "Space",
        "IsLatin",
        "sc=Latin",
        "script=Latin",
        "IsNd",
        "gc=Lu"
      })
  void aNamedClassHasTheSameCharactersAsInJava(String name) {
    for (String form : List.of("\\p@", "\\P@", "-?\\p@", "[é\\p@-]", "[^_\\p@]", "[x-z-\\P@]")) {
      String pattern = form.replace("@", "{" + name + "}");
      Regexp regexp = new Regexp(pattern);
      for (char character = 0; character < 0x180; character++) {
        String value = String.valueOf(character);
        assertThat(regexp.matches(value.getBytes(UTF_8)))
            .as("%s on U+%04x", pattern, (int) character)
            .isEqualTo(value.matches(pattern));
      }
    }
  }

  @Test
  void onlyRealEscapesAreTranslated() {
    assertThat(new Regexp("\\Q\\p{Alnum}\\E").matches("\\p{Alnum}".getBytes(UTF_8))).isTrue();
    assertThat(new Regexp("\\\\p{Alnum}").matches("\\p{Alnum}".getBytes(UTF_8))).isTrue();
    assertThat(new Regexp("[\\\\u0041]\\p{L}").matches("ué".getBytes(UTF_8))).isTrue();
    assertThat(new Regexp("[+-\\p{Digit}]+[\\u00e0-\\u00ff]").matches("-5é".getBytes(UTF_8)))
        .isTrue();
    for (String escape : List.of("\\p{InGreek}", "\\uD83D")) {
      assertThatThrownBy(() -> new Regexp("a" + escape).stepsPerByte())
          .hasMessageMatching(".*expression: invalid .* \\\\(p.InGreek.|u)");
    }
  }

  /** RE2/J is recursive. A shard has a stack of 1 MiB. */
  @Test
  void theLargestPatternsFitIntoTheStack() throws Exception {
    List<String> patterns =
        List.of("a{0,500}", "(a?){166}", "(){499}a", "(".repeat(249) + "a" + ")*".repeat(249));
    FutureTask<Boolean> matches =
        new FutureTask<>(
            () -> patterns.stream().allMatch(each -> new Regexp(each).matches(new byte[] {'a'})));
    new Thread(null, matches, "small stack", 512 << 10).start();

    assertThat(matches.get()).isTrue();
  }
}
