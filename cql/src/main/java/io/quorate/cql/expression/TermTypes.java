package io.quorate.cql.expression;

import io.quorate.cql.functions.Argument;
import io.quorate.cql.functions.Arithmetic;
import io.quorate.cql.functions.Function;
import io.quorate.cql.functions.Functions;
import io.quorate.cql.functions.Match;
import io.quorate.cql.parser.Term;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.ListType;
import io.quorate.protocol.types.CqlType.MapType;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.CqlType.SetType;
import io.quorate.protocol.types.CqlType.TupleType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.CqlType.VectorType;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.TypeParser;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Infers the types of terms, by the rules of Cassandra. A column or a hint has an exact type. A
 * literal only prefers one: {@code 1} prefers int, but fits every number. A marker fits all types.
 *
 * <p>A selection differs from other terms. The function of a call is chosen by its arguments alone,
 * because no column receives the result. A list has the type of its elements, while it could also
 * be a vector elsewhere.
 *
 * <p>Results are remembered, because each candidate for a call asks all its arguments again. Used
 * for one statement.
 */
public final class TermTypes {
  /** Longer numbers are not parsed to find their preferred type. */
  private static final int MAX_PARSED_LENGTH = 400;

  private final TypeParser.UserTypes userTypes;
  private final Functions functions;
  private final PlanSize size;
  private final References references;

  /** The table of a selection; null for other terms. */
  private final @Nullable TableMetadata table;

  private final IdentityHashMap<Term, Known> known = new IdentityHashMap<>(2);

  TermTypes(
      TypeParser.UserTypes userTypes,
      Functions functions,
      PlanSize size,
      References references,
      @Nullable TableMetadata table) {
    this.userTypes = userTypes;
    this.functions = functions;
    this.size = size;
    this.references = references;
    this.table = table;
  }

  /** Returns the rules for a selection from a table. */
  TermTypes selecting(TableMetadata selected) {
    return new TermTypes(userTypes, functions, size, references, selected);
  }

  /** Returns the rules for terms that may have references. */
  TermTypes with(References allowed) {
    return new TermTypes(userTypes, functions, size, allowed, table);
  }

  /** A term with the answers that were found for it. */
  private final class Known implements Argument {
    private final Term term;
    private final Map<CqlType, Match> matches = new HashMap<>();
    private @Nullable Function function;
    private boolean hasPreference;
    private @Nullable CqlType preferred;

    /** The type of an argument beside a reference; null if the usual rules apply. */
    private @Nullable CqlType adapted;

    Known(Term term) {
      this.term = term;
    }

    @Override
    public Match match(CqlType parameter) {
      if (adapted != null) {
        return Match.of(adapted, parameter);
      }
      Match match = matches.get(parameter);
      if (match == null) {
        match = TermTypes.this.match(term, parameter);
        matches.put(parameter, match);
      }
      return match;
    }

    @Override
    public @Nullable CqlType preferredType() {
      if (!hasPreference) {
        preferred = infer(term, false);
        hasPreference = true;
      }
      return preferred;
    }

    @Override
    public boolean isMarker() {
      return table == null && term instanceof Term.Marker;
    }

    @Override
    public int listLength() {
      return term instanceof Term.ListOf list ? list.elements().size() : 0;
    }

    @Override
    public String text() {
      return table == null ? term.toString() : name(term);
    }
  }

  private Known known(Term term) {
    return known.computeIfAbsent(term, Known::new);
  }

  private List<Argument> arguments(Term.Call call) {
    List<Term> terms = call.arguments();
    if (!references.equals(References.NONE) && hasReference(call)) {
      terms.forEach(this::keepOwnType);
      if (isOperator(call)) {
        adapt(terms.getFirst(), terms.getLast());
        adapt(terms.getLast(), terms.getFirst());
      }
    }
    return terms.stream().<Argument>map(this::known).toList();
  }

  private static boolean isOperator(Term.Call call) {
    return call.arguments().size() == 2
        && Arithmetic.symbol(Functions.plain(call.function())) != null;
  }

  /**
   * Fixes the type of a computed argument. Otherwise {@code row.n / (row.m - 1)} could be computed
   * with doubles, because 1 is also a double.
   */
  private void keepOwnType(Term argument) {
    if (argument instanceof Term.Call call && isOperator(call) && hasReference(call)) {
      known(argument).adapted = function(call).result();
    } else if ((argument instanceof Term.Call || argument instanceof Term.TupleOf)
        && own(argument) instanceof Scalar type) {
      known(argument).adapted = type;
    }
  }

  /**
   * Gives an operand the type of the other one. So {@code row.balance - ?} is not ambiguous, and
   * {@code row.price - 1} does not turn the 1 into 1.0 if the price is a decimal.
   */
  private void adapt(Term operand, Term other) {
    boolean isMarker = operand instanceof Term.Marker;
    boolean isNumber =
        operand instanceof Term.Literal literal && accepts(Scalar.DECIMAL, literal.kind());
    if ((isMarker || isNumber) && known(operand).adapted == null && hasReference(other)) {
      CqlType type = own(other);
      if (type != null && (isMarker || type == Scalar.DECIMAL)) {
        known(operand).adapted = Arithmetic.operandType(type);
      }
    }
  }

  private static boolean hasReference(Term term) {
    return term instanceof Term.Reference
        || term.parts().stream().anyMatch(TermTypes::hasReference);
  }

  /** Returns the type of a term that may be in parentheses; null if it depends on the receiver. */
  public @Nullable CqlType own(Term term) {
    return term instanceof Term.TupleOf tuple && tuple.elements().size() == 1
        ? own(tuple.elements().getFirst())
        : exact(term);
  }

  CqlType parse(String type) {
    return TypeParser.parse(type, userTypes);
  }

  // ---- functions

  /** Returns the function for a call whose result goes to a column of a type. */
  Function function(Term.Call call, CqlType receiver) {
    if (!Functions.exists(call.function())) {
      throw RequestException.invalid("Unknown function " + call.function() + " called");
    }
    return functions.resolve(call.function(), arguments(call), receiver);
  }

  /** Returns the function for a call without a receiver. */
  public Function function(Term.Call call) {
    Known its = known(call);
    if (its.function == null) {
      if (table != null) {
        call.arguments().forEach(this::exact); // an unknown column is reported first
      }
      if (!Functions.exists(call.function())) {
        throw RequestException.invalid("Unknown function '" + call.function() + "'");
      }
      its.function = functions.resolve(call.function(), arguments(call), null);
    }
    return its.function;
  }

  // ---- matches

  /** Returns how a term fits a type. */
  public Match match(Term term, CqlType type) {
    return switch (term) {
      case Term.Literal literal -> match(literal, type);
      case Term.Marker marker -> Match.WEAK;
      case Term.Call call when table == null ->
          Functions.match(call.function(), arguments(call), type);
      case Term.ListOf list -> {
        boolean fits =
            type instanceof VectorType vector
                ? table != null || vector.dimension() == list.elements().size()
                : type instanceof ListType;
        yield fits ? matchAll(list.elements(), type) : Match.NONE;
      }
      case Term.SetOf set ->
          type instanceof SetType || (type instanceof MapType && set.elements().isEmpty())
              ? matchAll(set.elements(), type)
              : Match.NONE;
      case Term.MapOf map when table != null && type instanceof UserType user ->
          match(fields(map, user), user);
      case Term.MapOf map -> type instanceof MapType ? matchAll(map.parts(), type) : Match.NONE;
      case Term.Fields fields -> type instanceof UserType user ? match(fields, user) : Match.NONE;
      case Term.TupleOf tuple when table == null ? hasFields(type) : type instanceof TupleType ->
          tuple.elements().size() <= type.parts().size()
              ? matchAll(tuple.elements(), type).and(Match.WEAK)
              : Match.NONE;
      case Term.TupleOf tuple ->
          tuple.elements().size() == 1 ? match(tuple.elements().getFirst(), type) : Match.NONE;
      default -> {
        CqlType exact = exact(term);
        yield exact == null ? Match.NONE : Match.of(exact, type);
      }
    };
  }

  private Match matchAll(List<Term> parts, CqlType type) {
    Match match = parts.isEmpty() ? Match.WEAK : Match.EXACT;
    for (int i = 0; match != Match.NONE && i < parts.size(); i++) {
      match = match.and(match(parts.get(i), partType(type, i)));
    }
    return match;
  }

  /** Returns whether a value can be written as a tuple. That of a user type can, too. */
  public static boolean hasFields(CqlType type) {
    return type instanceof TupleType || type instanceof UserType;
  }

  /** Returns the type of one of the parts of a value. */
  static CqlType partType(CqlType type, int index) {
    List<CqlType> types = type.parts();
    return types.get(index % types.size());
  }

  private Match match(Term.Fields fields, UserType type) {
    for (Term.Field field : fields.fields()) {
      int index = type.fieldIndex(field.name());
      if (index >= 0 && match(field.value(), type.fieldTypes().get(index)) == Match.NONE) {
        return Match.NONE;
      }
    }
    return Match.WEAK;
  }

  /** Reads a map of a selection as a value of a user type. Both have the same syntax there. */
  Term.Fields fields(Term.MapOf map, UserType type) {
    List<Term.Field> fields = new ArrayList<>();
    for (Term.Entry entry : map.entries()) {
      if (!(entry.key() instanceof Term.Column field)) {
        throw RequestException.invalid(
            entry.key() + " is not a valid field identifier of type " + type.name() + " ");
      }
      fields.add(new Term.Field(field.name(), entry.value()));
    }
    return new Term.Fields(fields);
  }

  private static Match match(Term.Literal literal, CqlType type) {
    if (!accepts(type, literal.kind())) {
      return Match.NONE;
    }
    return type.equals(preferred(literal)) ? Match.EXACT : Match.WEAK;
  }

  /** Returns whether a type has literals of a kind. */
  static boolean accepts(CqlType type, Term.LiteralKind kind) {
    if (!(type instanceof Scalar scalar)) {
      return kind == Term.LiteralKind.NULL
          || (kind == Term.LiteralKind.STRING
              && type instanceof TupleType
              && type.parts().stream().allMatch(Scalar.class::isInstance));
    }
    boolean isTime = type == Scalar.DATE || type == Scalar.TIME || type == Scalar.TIMESTAMP;
    return switch (kind) {
      case STRING -> isTime || scalar.isText() || type == Scalar.INET;
      case INTEGER -> isTime || scalar.isNumeric() || type == Scalar.DURATION;
      case FLOAT -> scalar.isNumeric() && !scalar.isInteger();
      case BOOLEAN -> type == Scalar.BOOLEAN;
      case DURATION -> type == Scalar.DURATION;
      case UUID -> type == Scalar.UUID || type == Scalar.TIMEUUID;
      case HEX -> type == Scalar.BLOB;
      case NULL -> type != Scalar.COUNTER;
    };
  }

  // ---- types

  /** Returns the type of a term, or null if it depends on the receiver. */
  @Nullable CqlType exact(Term term) {
    return infer(term, true);
  }

  private @Nullable CqlType infer(Term term, boolean isExact) {
    CqlType type = inferred(term, isExact);
    if (type != null && !(type instanceof Scalar)) {
      size.add(type);
    }
    return type;
  }

  private @Nullable CqlType inferred(Term term, boolean isExact) {
    return switch (term) {
      case Term.Literal literal -> isExact ? null : preferred(literal);
      case Term.Hint hint -> table == null ? parse(hint.type()) : parse(hint.type()).freeze();
      case Term.Cast cast -> parse(cast.type());
      case Term.Call call -> table == null ? resultIfClear(call) : function(call).result();
      case Term.Column column -> Schema.column(Objects.requireNonNull(table), column.name()).type();
      case Term.Reference reference -> references.value(reference).type();
      case Term.FieldOf field ->
          exact(field.owner()) instanceof UserType user && user.fieldIndex(field.name()) >= 0
              ? user.fieldTypes().get(user.fieldIndex(field.name()))
              : null;
      case Term.ElementOf element -> {
        CqlType type = exact(element.of());
        yield type != null && type.isCollection() ? type.parts().getLast() : null;
      }
      case Term.SliceOf slice -> exact(slice.of());
      case Term.CellTime time -> {
        CqlType type = exact(time.of());
        yield type == null ? null : CellTime.type(time.kind(), type);
      }
      case Term.ListOf list -> {
        CqlType element = table == null ? null : common(list.elements(), isExact);
        yield element == null ? null : new ListType(element, false);
      }
      case Term.SetOf set -> {
        CqlType element = common(set.elements(), isExact);
        yield element == null ? null : new SetType(element, false);
      }
      case Term.MapOf map when table == null -> {
        CqlType key = common(map.entries().stream().map(Term.Entry::key).toList(), isExact);
        CqlType value = common(map.entries().stream().map(Term.Entry::value).toList(), isExact);
        yield key == null || value == null ? null : new MapType(key, value, false);
      }
      case Term.TupleOf tuple -> tuple(tuple.elements(), isExact || table == null);
      case Term.MapOf _, Term.Marker _, Term.Fields _, Term.InList _ -> null;
    };
  }

  private @Nullable CqlType resultIfClear(Term.Call call) {
    try {
      return Functions.exists(call.function()) ? function(call).result() : null;
    } catch (InvalidValueException needsReceiver) {
      return null;
    }
  }

  /** Returns the type of the first element that has one, or a later type that it fits. */
  private @Nullable CqlType common(List<Term> elements, boolean isExact) {
    CqlType common = null;
    for (Term element : elements) {
      CqlType type = infer(element, isExact);
      if (type == null || (isExact && common != null)) {
        continue;
      }
      if (common == null || Match.of(common, type) != Match.NONE) {
        common = type.freeze();
      } else if (Match.of(type, common) == Match.NONE) {
        return null;
      }
    }
    return common;
  }

  private @Nullable CqlType tuple(List<Term> fields, boolean isExact) {
    if (table != null && fields.size() == 1) {
      return null; // may be just parentheses
    }
    List<CqlType> types = new ArrayList<>();
    for (Term field : fields) {
      CqlType type = infer(field, isExact);
      if (type == null) {
        return null;
      }
      types.add(type);
    }
    return new TupleType(types);
  }

  private static @Nullable CqlType preferred(Term.Literal literal) {
    String text = literal.text();
    boolean isShort = text.length() <= MAX_PARSED_LENGTH;
    return switch (literal.kind()) {
      case STRING -> text.chars().allMatch(c -> c < 128) ? Scalar.ASCII : Scalar.TEXT;
      case INTEGER -> {
        int bits = isShort ? new BigInteger(text).bitLength() : Long.SIZE;
        yield bits < Integer.SIZE ? Scalar.INT : bits < Long.SIZE ? Scalar.BIGINT : Scalar.VARINT;
      }
      case FLOAT -> isShort && isDouble(text) ? Scalar.DOUBLE : Scalar.DECIMAL;
      case BOOLEAN -> Scalar.BOOLEAN;
      case DURATION -> Scalar.DURATION;
      case UUID -> UUID.fromString(text).version() == 1 ? Scalar.TIMEUUID : Scalar.UUID;
      case HEX -> Scalar.BLOB;
      case NULL -> null;
    };
  }

  /** Returns whether a double has the same digits as a literal. */
  private static boolean isDouble(String text) {
    double value = Double.parseDouble(text);
    if (!Double.isFinite(value)) {
      return text.endsWith("NaN") || text.endsWith("Infinity");
    }
    return value == 0
        ? text.matches("-?[0.]*([eE].*)?")
        : BigDecimal.valueOf(value).compareTo(new BigDecimal(text)) == 0;
  }

  // ---- names

  /** Returns the name of the result column for a term of a selection. */
  public String name(Term term) {
    return switch (term) {
      case Term.Call call -> name(call);
      case Term.Cast cast ->
          parse(cast.type()).equals(exact(cast.term()))
              ? name(cast.term())
              : "cast(" + name(cast.term()) + " as " + cast.type() + ")";
      case Term.Hint hint -> "(" + name(parse(hint.type())) + ")" + name(hint.term());
      case Term.CellTime time -> time.kind() + "(" + name(time.of()) + ")";
      case Term.Part part -> name(part.of()) + part.suffix();
      case Term.ListOf list -> "[" + names(list.elements()) + "]";
      case Term.SetOf set -> "{" + names(set.elements()) + "}";
      case Term.TupleOf tuple -> "(" + names(tuple.elements()) + ")";
      case Term.MapOf map ->
          map.entries().stream()
              .map(entry -> name(entry.key()) + ": " + name(entry.value()))
              .collect(Collectors.joining(", ", "{", "}"));
      default -> term.toString();
    };
  }

  private String names(List<Term> terms) {
    return terms.stream().map(this::name).collect(Collectors.joining(", "));
  }

  private String name(Term.Call call) {
    String function = function(call).name();
    List<Term> arguments = call.arguments();
    String operator = Arithmetic.symbol(function);
    if (operator != null) {
      return name(arguments.get(0)) + " " + operator + " " + name(arguments.get(1));
    }
    return switch (function) {
      case Functions.COUNT_ROWS -> "count";
      case Arithmetic.NEGATION -> "-" + names(arguments);
      default -> "system." + function + "(" + names(arguments) + ")";
    };
  }

  /** Returns a type as a hint shows it: with the keyspaces of user types. */
  private static String name(CqlType type) {
    String parts = type.parts().stream().map(TermTypes::name).collect(Collectors.joining(", "));
    String text =
        switch (type) {
          case Scalar scalar -> scalar.toString();
          case UserType user -> user.keyspace() + "." + user.name();
          case VectorType vector -> "vector<" + parts + ", " + vector.dimension() + ">";
          default -> type.kind().name().toLowerCase(Locale.ROOT) + "<" + parts + ">";
        };
    boolean canThaw = type.isCollection() || type instanceof UserType;
    return canThaw && type.isFrozen() ? "frozen<" + text + ">" : text;
  }
}
