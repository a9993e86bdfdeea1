package io.quorate.cql.parser;

import org.antlr.v4.runtime.CharStream;
import org.antlr.v4.runtime.misc.Interval;

/**
 * The text of a statement for the lexer. Unlike the streams of ANTLR, it does not copy the text.
 * Not thread-safe.
 */
final class Characters implements CharStream {
  /**
   * Stands for the characters outside ASCII, which the grammar treats alike, except the µ of a
   * duration. The lexer caches its decisions only for ASCII, and is many times slower without them.
   */
  private static final int OTHER = 0x7F;

  private final String text;
  private int index;

  Characters(String text) {
    this.text = text;
  }

  @Override
  public int LA(int distance) {
    int at = distance > 0 ? index + distance - 1 : index + distance;
    if (at < 0 || at >= text.length()) {
      return EOF;
    }
    char next = text.charAt(at);
    return next < OTHER || next == 'µ' ? next : OTHER;
  }

  @Override
  public void consume() {
    index += Character.charCount(text.codePointAt(index));
  }

  @Override
  public String getText(Interval interval) {
    int end = Math.min(interval.b + 1, text.length());
    return text.substring(Math.min(interval.a, end), end);
  }

  @Override
  public int index() {
    return index;
  }

  @Override
  public void seek(int to) {
    index = to;
  }

  @Override
  public int size() {
    return text.length();
  }

  @Override
  public int mark() {
    return -1;
  }

  @Override
  public void release(int marker) {}

  @Override
  public String getSourceName() {
    return UNKNOWN_SOURCE_NAME;
  }
}
