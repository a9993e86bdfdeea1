package io.quorate.environment.threads;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a field that threads share without a lock or {@code volatile}, on purpose. The race
 * detector of the tests skips the field. An object in it must be immutable, with final fields, so
 * that a plain write publishes it.
 */
@Target(ElementType.FIELD)
@Retention(RetentionPolicy.CLASS)
public @interface IntendedRace {
  /** The reason why a stale or lost value does no harm. */
  String value();
}
