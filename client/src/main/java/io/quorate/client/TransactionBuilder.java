package io.quorate.client;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Builds a transaction. The compiler checks the types of the values in its conditions and results.
 *
 * <pre>{@code
 * TransactionBuilder transfer = Statement.transaction();
 * String select = "SELECT balance FROM accounts WHERE name = ?";
 * Value<Long> payer = transfer.read(select, "anna").column("balance", Long.class);
 * Value<Long> payee = transfer.read(select, "ben").column("balance", Long.class);
 * transfer
 *     .when(payer.isAtLeast(30L).and(payee.isNotNull()))
 *     .change("UPDATE accounts SET balance = ? WHERE name = ?", payer.minus(30L), "anna")
 *     .change("UPDATE accounts SET balance = ? WHERE name = ?", payee.plus(30L), "ben");
 * ResultPage result = session.execute(transfer.returning(payer, payee).build());
 * Long before = payer.in(result);
 * }</pre>
 *
 * <p>All values become markers, so transactions of one shape share a prepared statement. Not
 * thread-safe.
 */
public final class TransactionBuilder {
  /** A marker, or the start of a string, quoted name or comment, in which a "?" is no marker. */
  private static final Pattern SPECIAL = Pattern.compile("[?'\"]|\\$\\$|--|//|/\\*");

  private final List<Text> reads = new ArrayList<>();
  private final List<Value<?>> returned = new ArrayList<>();
  private final List<Branch> branches = new ArrayList<>();
  private final Branch otherwise = new Branch(null);
  private final Branch always = new Branch(null);

  /** A piece of CQL, with a value for each of its markers. */
  private record Text(String cql, List<@Nullable Object> values) {
    /** Creates a piece from a template. A {@link Value} or another piece replaces its marker. */
    static Text of(String template, @Nullable Object... arguments) {
      StringBuilder cql = new StringBuilder();
      List<@Nullable Object> values = new ArrayList<>();
      int copied = 0;
      int used = 0;
      for (int at = nextMarker(template, 0); at >= 0; at = nextMarker(template, copied)) {
        Object argument = used < arguments.length ? arguments[used] : null;
        Text inner =
            argument instanceof Value<?> value
                ? value.text
                : argument instanceof Text text
                    ? text
                    : new Text(
                        "?",
                        Collections.singletonList(new ValueCopier(Codecs.BUILT_IN).copy(argument)));
        cql.append(template, copied, at).append(inner.cql);
        values.addAll(inner.values);
        copied = at + 1;
        used++;
      }
      if (used != arguments.length) {
        throw new IllegalArgumentException(
            arguments.length + " values for " + used + " markers of " + template);
      }
      return new Text(cql.append(template, copied, template.length()).toString(), values);
    }

    private static int nextMarker(String text, int from) {
      Matcher special = SPECIAL.matcher(text);
      for (int at = from; special.find(at); ) {
        String opening = special.group();
        if (opening.equals("?")) {
          return special.start();
        }
        String closing =
            switch (opening) {
              case "--", "//" -> "\n";
              case "/*" -> "*/";
              default -> opening;
            };
        int end = text.indexOf(closing, special.end());
        if (end < 0) {
          return -1;
        }
        at = end + closing.length();
      }
      return -1;
    }
  }

  TransactionBuilder() {}

  /**
   * Reads one row. All reads see the state before the transaction.
   *
   * @param select needs the whole primary key, or a partition key and {@code LIMIT 1}
   * @param values a value for each {@code ?}
   */
  public Read read(String select, @Nullable Object... values) {
    String name = "r" + (reads.size() + 1);
    reads.add(Text.of("LET " + name + " = (?\n);", Text.of(select, values)));
    return new Read(name);
  }

  /** Adds values to the one row of the result. {@link Value#in} gets them from there. */
  public TransactionBuilder returning(Value<?>... values) {
    returned.addAll(Arrays.asList(values));
    return this;
  }

  /** Adds a branch. Only the first branch whose condition holds is taken. */
  public Branch when(Condition condition) {
    Branch branch = new Branch(condition);
    branches.add(branch);
    return branch;
  }

  /** Returns the branch that is taken if no condition holds. */
  public Branch otherwise() {
    return otherwise;
  }

  /** Adds a change that is applied whichever branch is taken; see {@link Branch#change}. */
  public TransactionBuilder change(String cql, @Nullable Object... values) {
    always.change(cql, values);
    return this;
  }

  /** Returns the statement. Options, such as the consistency level, are set on it. */
  public Statement build() {
    List<Text> lines = new ArrayList<>(reads);
    for (int i = 0; i < returned.size(); i++) {
      String end = i == returned.size() - 1 ? ";" : ",";
      lines.add(Text.of((i == 0 ? "SELECT ?" : "?") + " AS v" + i + end, returned.get(i)));
    }
    String keyword = "IF";
    for (Branch branch : branches) {
      lines.add(Text.of(keyword + " ? THEN", Objects.requireNonNull(branch.condition).text));
      lines.addAll(branch.changes);
      keyword = "ELSE IF";
    }
    boolean hasElse = !branches.isEmpty() && !otherwise.changes.isEmpty();
    if (hasElse) {
      lines.add(Text.of("ELSE"));
    }
    lines.addAll(otherwise.changes);
    if (!branches.isEmpty()) {
      lines.add(Text.of("END IF"));
    }
    lines.addAll(always.changes);
    List<@Nullable Object> values = new ArrayList<>();
    lines.forEach(line -> values.addAll(line.values));
    return Statement.of(
        lines.stream()
            .map(Text::cql)
            .collect(Collectors.joining("\n", "BEGIN TRANSACTION\n", "\nCOMMIT TRANSACTION")),
        values.toArray());
  }

  /** The changes that are applied if a condition holds. */
  public static final class Branch {
    private final @Nullable Condition condition;
    private final List<Text> changes = new ArrayList<>();

    private Branch(@Nullable Condition condition) {
      this.condition = condition;
    }

    /**
     * Adds an INSERT, UPDATE or DELETE, without a semicolon.
     *
     * @param values a value for each {@code ?}. Except in keys, it can be a {@link Value}
     */
    public Branch change(String cql, @Nullable Object... values) {
      changes.add(Text.of("?\n;", Text.of(cql, values))); // the text may end with a comment
      return this;
    }
  }

  /** A row that the transaction reads. It may not exist. */
  public final class Read {
    private final String name;

    private Read(String name) {
      this.name = name;
    }

    /**
     * Returns a selected column. It is null if the row does not exist.
     *
     * @param column the name without quotes
     * @param type the Java type that {@link Row} lists for the column
     */
    public <T> Value<T> column(String column, Class<T> type) {
      return new Value<>(Text.of(name + ".\"" + column.replace("\"", "\"\"") + "\""), type);
    }

    /** Returns the condition that the row exists. */
    public Condition exists() {
      return new Condition(Text.of(name + " IS NOT NULL"));
    }
  }

  /**
   * A value that is known when the transaction has read its rows. A comparison with null is false,
   * and a sum with null is null.
   *
   * @param <T> its Java type
   */
  public final class Value<T> {
    private final Text text;
    private final Class<T> type;

    private Value(Text text, Class<T> type) {
      this.text = text;
      this.type = type;
    }

    /**
     * Returns this value from the result of the transaction.
     *
     * @throws IllegalStateException if it was not passed to {@link #returning}
     */
    public @Nullable T in(ResultPage result) {
      int index = returned.indexOf(this);
      if (index < 0) {
        throw new IllegalStateException("the transaction does not return " + text.cql);
      }
      return result.rows().get(0).get(index, type);
    }

    private Value<T> computed(String operator, Object other) {
      return new Value<>(Text.of("(? " + operator + " ?)", this, other), type);
    }

    /** Returns the sum of two numbers, or two joined texts. */
    public Value<T> plus(T other) {
      return computed("+", other);
    }

    /** As {@link #plus(Object)}, for another value that was read. */
    public Value<T> plus(Value<T> other) {
      return computed("+", other);
    }

    /** Returns the difference of two numbers. */
    public Value<T> minus(T other) {
      return computed("-", other);
    }

    /** As {@link #minus(Object)}, for another value that was read. */
    public Value<T> minus(Value<T> other) {
      return computed("-", other);
    }

    private Condition compared(String operator, Object other) {
      return new Condition(Text.of("? " + operator + " ?", this, other));
    }

    /** Returns the condition {@code this = other}. */
    public Condition isEqualTo(T other) {
      return compared("=", other);
    }

    /** As {@link #isEqualTo(Object)}, for another value that was read. */
    public Condition isEqualTo(Value<T> other) {
      return compared("=", other);
    }

    /** Returns the condition {@code this >= other}. */
    public Condition isAtLeast(T other) {
      return compared(">=", other);
    }

    /** As {@link #isAtLeast(Object)}, for another value that was read. */
    public Condition isAtLeast(Value<T> other) {
      return compared(">=", other);
    }

    /** Returns the condition {@code this < other}. */
    public Condition isLessThan(T other) {
      return compared("<", other);
    }

    /** As {@link #isLessThan(Object)}, for another value that was read. */
    public Condition isLessThan(Value<T> other) {
      return compared("<", other);
    }

    /** Returns the condition that there is a value. */
    public Condition isNotNull() {
      return new Condition(Text.of("? IS NOT NULL", this));
    }
  }

  /** The condition of a branch. Immutable. */
  public static final class Condition {
    private final Text text;

    private Condition(Text text) {
      this.text = text;
    }

    /**
     * Returns a condition that is written in CQL, such as {@code "? IN ?"}.
     *
     * @param values a value for each {@code ?}. At least one of them is a {@link Value}
     */
    public static Condition of(String cql, @Nullable Object... values) {
      return new Condition(Text.of("(?\n)", Text.of(cql, values)));
    }

    /** Returns the condition that both hold. */
    public Condition and(Condition other) {
      return new Condition(Text.of("? AND ?", text, other.text));
    }

    /** Returns the condition that at least one of the two holds. */
    public Condition or(Condition other) {
      return new Condition(Text.of("(? OR ?)", text, other.text));
    }

    /** Returns the condition that this one does not hold. */
    public Condition negate() {
      return new Condition(Text.of("NOT (?)", text));
    }
  }
}
