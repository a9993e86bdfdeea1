package io.quorate.node.config;

import java.util.Collection;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Finds the name that a user meant: a key of the configuration, or a command. */
public final class Spelling {
  private Spelling() {}

  /**
   * Returns the most similar name; null if none is so similar that the difference may be a typo.
   */
  public static @Nullable String nearest(String word, Collection<String> names) {
    String nearest = null;
    int least = Math.min(3, word.length() / 2) + 1;
    for (String name : names) {
      int distance = distance(word.toLowerCase(Locale.ROOT), name);
      if (distance < least) {
        least = distance;
        nearest = name;
      }
    }
    return nearest;
  }

  /** Levenshtein distance. */
  private static int distance(String left, String right) {
    int[] previous = new int[right.length() + 1];
    for (int j = 0; j <= right.length(); j++) {
      previous[j] = j;
    }
    for (int i = 1; i <= left.length(); i++) {
      int[] current = new int[right.length() + 1];
      current[0] = i;
      for (int j = 1; j <= right.length(); j++) {
        int change = left.charAt(i - 1) == right.charAt(j - 1) ? 0 : 1;
        current[j] = Math.min(Math.min(current[j - 1], previous[j]) + 1, previous[j - 1] + change);
      }
      previous = current;
    }
    return previous[right.length()];
  }
}
