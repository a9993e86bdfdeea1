package io.quorate.cql.expression;

import io.quorate.cql.parser.Term;
import io.quorate.cql.request.RequestException;

/** Looks up the values that the terms of a transaction refer to. */
@FunctionalInterface
public interface References {
  /** The lookup for terms that must be known before anything is read. */
  References NONE =
      reference -> {
        throw RequestException.invalid(
            "The reference %s is not allowed here: the rows of a transaction must be known before it reads any of them"
                .formatted(reference));
      };

  /**
   * Returns the value of a reference.
   *
   * @throws RequestException if there is no such value
   */
  Expression.Referenced value(Term.Reference reference);
}
