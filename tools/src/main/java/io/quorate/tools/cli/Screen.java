package io.quorate.tools.cli;

import java.io.PrintWriter;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * The place where the shell prints: the terminal of a person, or the output of a script.
 *
 * @param out for results
 * @param messages for everything else; the standard error of a script
 * @param isInteractive whether a person types the statements
 * @param isTerminal whether a person sees the messages
 * @param hasColours whether the terminal shows colours
 * @param columns the width of the terminal, which changes when its window is resized
 * @param wantsMore called between two pages of a result; false skips the remaining ones
 */
public record Screen(
    PrintWriter out,
    PrintWriter messages,
    boolean isInteractive,
    boolean isTerminal,
    boolean hasColours,
    IntSupplier columns,
    BooleanSupplier wantsMore) {

  public static Screen ofPerson(PrintWriter out, IntSupplier columns, BooleanSupplier wantsMore) {
    return new Screen(out, out, true, true, false, columns, wantsMore);
  }

  public static Screen ofScript(PrintWriter out, PrintWriter messages, boolean isTerminal) {
    return new Screen(out, messages, false, isTerminal, false, () -> Integer.MAX_VALUE, () -> true);
  }

  public Screen withColours() {
    return new Screen(out, messages, isInteractive, isTerminal, true, columns, wantsMore);
  }

  /** Returns a text in a colour, if this screen has colours. */
  public String paint(Colour colour, String text) {
    return hasColours ? colour.of(text).toAnsi() : text;
  }

  /** Prints a message among the results, with line breaks between words. */
  public void say(Colour colour, String message) {
    out.println(paint(colour, TextWidth.wrap(message, columns.getAsInt())));
    out.flush();
  }
}
