package io.quorate.fuzz;

/**
 * A clean refusal that is no exception of the parser, such as an error in the response of a node.
 */
public final class Refused extends RuntimeException {
  public Refused(String why) {
    super(why, null, false, false);
  }
}
