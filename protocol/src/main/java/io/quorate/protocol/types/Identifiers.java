package io.quorate.protocol.types;

import io.quorate.protocol.types.CqlType.Scalar;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rules for names in CQL text. */
public final class Identifiers {
  private Identifiers() {}

  private static final Pattern PLAIN = Pattern.compile("[a-z][a-z0-9_]*");

  /** The reserved words. Such a name must be quoted. */
  private static final Set<String> RESERVED =
      Set.of(
          "add",
          "allow",
          "alter",
          "and",
          "apply",
          "asc",
          "authorize",
          "batch",
          "begin",
          "by",
          "columnfamily",
          "create",
          "delete",
          "desc",
          "describe",
          "drop",
          "entries",
          "execute",
          "from",
          "full",
          "grant",
          "if",
          "in",
          "index",
          "infinity",
          "insert",
          "into",
          "is",
          "keyspace",
          "limit",
          "materialized",
          "mbean",
          "mbeans",
          "modify",
          "nan",
          "norecursive",
          "not",
          "null",
          "of",
          "on",
          "or",
          "order",
          "primary",
          "rename",
          "revoke",
          "schema",
          "select",
          "set",
          "table",
          "to",
          "token",
          "truncate",
          "unlogged",
          "update",
          "use",
          "using",
          "view",
          "where",
          "with");

  /** These words are constants, not keywords. */
  private static final Set<String> BOOLEANS = Set.of("true", "false");

  /** Beside the names of scalars, these words name no user type unless they are quoted. */
  private static final Pattern OTHER_TYPES =
      Pattern.compile(
          "varchar|frozen|list|map|tuple|vector|byte|complex|enum|interval|macaddr|bitstring");

  private static final Set<String> SCALARS =
      Stream.of(Scalar.values()).map(Scalar::toString).collect(Collectors.toUnmodifiableSet());

  public static boolean isReserved(String lowerCaseWord) {
    return RESERVED.contains(lowerCaseWord);
  }

  /** Returns the name as CQL text, quoted if necessary. */
  public static String quoteIfNeeded(String name) {
    boolean isPlain =
        PLAIN.matcher(name).matches() && !isReserved(name) && !BOOLEANS.contains(name);
    return isPlain ? name : quote(name);
  }

  /** Returns the name of a user type as CQL text. Without quotes, {@code date} is the scalar. */
  public static String quoteTypeIfNeeded(String name) {
    boolean isTaken = SCALARS.contains(name) || OTHER_TYPES.matcher(name).matches();
    return isTaken ? quote(name) : quoteIfNeeded(name);
  }

  private static String quote(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }
}
