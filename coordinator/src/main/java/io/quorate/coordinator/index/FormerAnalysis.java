package io.quorate.coordinator.index;

import io.quorate.metadata.settings.ClusterVersion;
import java.text.Normalizer;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The rules by which release 0.5.0 finds words and removes accents. A coordinator computes the
 * terms that its replicas look up, so all nodes follow these rules until the cluster has {@link
 * ClusterVersion#LUCENE_ANALYSIS}. Stateless.
 */
final class FormerAnalysis {
  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{M}\\p{N}_]++");
  private static final Pattern ACCENTS = Pattern.compile("(?<=\\p{IsLatin})\\p{M}++");

  /** Latin letters that Unicode does not split into a letter and an accent. */
  private static final String UNSPLIT = "ßæÆœŒøØłŁđĐðÐþÞħĦı";

  private static final List<String> UNSPLIT_AS_ASCII =
      List.of("ss ae AE oe OE o O l L d D d D th TH h H i".split(" ", -1));

  private FormerAnalysis() {}

  static boolean anyWord(String text, Predicate<String> test) {
    return WORD.matcher(text).results().map(MatchResult::group).anyMatch(test);
  }

  static String withoutAccents(String text) {
    String bare = ACCENTS.matcher(Normalizer.normalize(text, Normalizer.Form.NFD)).replaceAll("");
    StringBuilder ascii = new StringBuilder(bare.length());
    for (int i = 0; i < bare.length(); i++) {
      int unsplit = bare.charAt(i) < 0x80 ? -1 : UNSPLIT.indexOf(bare.charAt(i));
      if (unsplit < 0) {
        ascii.append(bare.charAt(i));
      } else {
        ascii.append(UNSPLIT_AS_ASCII.get(unsplit));
      }
    }
    return Normalizer.normalize(ascii, Normalizer.Form.NFC);
  }
}
