package io.quorate.metadata.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, one value of an indexed column stops each node that stores it. */
class WordFilterTest {
  private static WordFilter of(String language) {
    return WordFilter.of(
        Map.of(
            WordFilter.STEMMING,
            "true",
            WordFilter.STOP_WORDS,
            "true",
            WordFilter.LOCALE,
            language));
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // it would take hours
  void noWordTakesQuadraticTime() {
    assertThat(of("de").stem("ß".repeat(1 << 22))).isNotEmpty();
    assertThat(of("pt").stem("ã".repeat(1 << 22))).isNotEmpty();
    assertThat(of("fr").stem("ë".repeat(1 << 22))).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ar", "bg", "cs", "da", "de", "en", "es", "fi", "fr", "hi", "hu", "it", "nl", "no", "pt",
        "ro", "ru", "sv", "tr"
      })
  void eachLanguageGivesEachWordAStem(String language) {
    WordFilter filter = of(language);
    assertThat(filter).isNotEqualTo(WordFilter.NONE);
    int[] letters =
        "aaeeiiouyllrrnnsstdgmkHIUY_1ßãõëïéäöüıığşțаеиовмтсяйё𐐨".codePoints().toArray();
    Random random = new Random(1);
    for (int i = 0; i < 30_000; i++) {
      StringBuilder word = new StringBuilder();
      random
          .ints(1 + random.nextInt(8), 0, letters.length)
          .forEach(at -> word.appendCodePoint(letters[at]));
      if (!filter.skips(word.toString())) {
        assertThat(filter.stem(word.toString())).as("%s", word).isNotEmpty();
      }
    }
  }
}
