package io.quorate.cql.expression;

import io.quorate.cql.parser.ParserMemory;
import io.quorate.cql.request.RequestException;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.UserType;

/**
 * The estimated size of the plans of one request. The length of a statement does not limit it,
 * because a term of one letter can have a type of 10,000 fields. Each use of such a type takes
 * time, and memory for literals and for the metadata of the result. Not thread-safe.
 */
public final class PlanSize {
  private static final int MAX_BYTES = 32 << 20;

  /** The estimated size of a term with a scalar type, and of each part of another type. */
  private static final int TYPE_BYTES = 32;

  private final ParserMemory parser;
  private int bytes;

  /** Creates the size of the plans of a short request. */
  public PlanSize() {
    this(new ParserMemory(0));
  }

  public PlanSize(ParserMemory parser) {
    this.parser = parser;
  }

  /** The part of the size that depends on the number of tokens. */
  public ParserMemory parser() {
    return parser;
  }

  public int bytes() {
    return (int) Math.max(bytes, parser.planBytes());
  }

  /** Adds one use of a type. */
  void add(CqlType type) {
    add(TYPE_BYTES);
    if (type instanceof UserType user) {
      add(user.name());
      user.fieldNames().forEach(this::add);
    }
    type.parts().forEach(this::add);
  }

  /** Adds one use of a name. */
  void add(String name) {
    add(name.length());
  }

  private void add(int more) {
    bytes += more;
    if (bytes > MAX_BYTES) {
      throw RequestException.invalid(
          "The request has too many terms for the size of their types. Split it, or bind whole"
              + " collections to markers");
    }
  }
}
