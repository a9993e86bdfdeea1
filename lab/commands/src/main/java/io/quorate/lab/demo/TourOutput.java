package io.quorate.lab.demo;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Prints the tour and collects the claims that did not hold. Used by one thread. */
final class TourOutput {
  private final PrintWriter out;
  private final List<String> failures = new ArrayList<>();
  private int chapters;

  TourOutput(PrintWriter out) {
    this.out = out;
  }

  void chapter(String title) {
    out.println();
    out.println(++chapters + ". " + title);
  }

  void print(String line) {
    out.println("   " + line);
  }

  /** Prints a claim of the tour, and records it as a failure if it does not hold. */
  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  void claim(boolean holds, String format, @Nullable Object... values) {
    String claim = String.format(Locale.ROOT, format, values);
    out.println((holds ? " ✓ " : " ✗ ") + claim);
    if (!holds) {
      failures.add(claim);
    }
  }

  List<String> failures() {
    return failures;
  }
}
