package io.quorate.environment;

/** The value in the {@link Callback} to an operation that returns nothing. */
public enum Done {
  DONE
}
