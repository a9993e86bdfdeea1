package io.quorate.admin.monitor;

import java.util.Collection;
import java.util.stream.Collectors;

/** A list of names that stays short, for one line of text. */
public final class SomeNames {
  private static final int MAX_NAMES = 5;

  private SomeNames() {}

  /** Returns a text such as "a, b, c, d, e and 995 more". */
  public static String of(Collection<String> names) {
    return of(names, MAX_NAMES);
  }

  /** Returns the first {@code max} names, and the number of the others. */
  public static String of(Collection<String> names, int max) {
    String first = names.stream().limit(max).collect(Collectors.joining(", "));
    int others = names.size() - max;
    return others > 0 ? first + " and " + others + " more" : first;
  }
}
