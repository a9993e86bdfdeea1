package io.quorate.cql;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.quorate.cql.expression.PlanSize;
import io.quorate.cql.parser.CqlText;
import io.quorate.cql.parser.StatementTemplate;
import io.quorate.cql.parser.SyntaxException;
import io.quorate.cql.parser.Term;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.CqlType.Scalar;
import io.quorate.protocol.types.InvalidTypeException;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.Literals;
import io.quorate.protocol.types.ValueCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Plans the statements that clients send as text. Statements that differ only in their literals
 * share the plan of their {@link StatementTemplate}, and the literals are bound to its markers.
 *
 * <p>A client must not notice this. So a template gets a plan only after a statement with the same
 * kinds of literals was planned without an error, under the same schema. And a statement with a
 * doubtful value is planned from its own text, which also gives each error its usual message.
 *
 * <p>Safe for concurrent use.
 */
final class UnpreparedStatements {
  private static final int MAX_BYTES = 8 << 20;

  /** The estimated size of a key and its entry, without text, literals and plan. */
  private static final int ENTRY_BYTES = 200;

  /** Many templates never come again. So a template is planned when it comes the second time. */
  private static final Entry SEEN_ONCE = new Entry(null, null);

  private record Key(@Nullable String keyspace, String template, List<Term.LiteralKind> kinds) {}

  /**
   * The result of planning a template under one version of the schema.
   *
   * @param shared null if the statements of the template cannot share a plan
   */
  private record Entry(@Nullable UUID schemaVersion, @Nullable PlannedStatement shared) {}

  private final Cache<Key, Entry> cache =
      Caffeine.newBuilder()
          .maximumWeight(MAX_BYTES)
          .weigher(UnpreparedStatements::weightBytes)
          .executor(Runnable::run)
          .build();

  /** The version of the schema for which plans were last added. */
  private volatile @Nullable UUID cachedVersion;

  private static int weightBytes(Key key, Entry entry) {
    int keyspaceLength = key.keyspace() == null ? 0 : key.keyspace().length();
    return ENTRY_BYTES
        + 2 * (keyspaceLength + key.template().length())
        + Long.BYTES * key.kinds().size()
        + (entry.shared() == null ? 0 : entry.shared().weightBytes());
  }

  /** Returns a statement that behaves like the result of {@link Planner#prepare}. */
  PlannedStatement plan(String text, Schema schema, PlanSize size) {
    StatementTemplate template =
        text.length() <= QueryProcessor.SHORT_TEXT_LENGTH ? StatementTemplate.of(text) : null;
    if (template == null) {
      return Planner.prepare(text, schema, size);
    }
    List<Term.LiteralKind> kinds = new ArrayList<>(template.literals().size());
    template.literals().forEach(literal -> kinds.add(literal.kind()));
    Key key = new Key(schema.currentKeyspace(), template.text(), kinds);
    Entry entry = cache.getIfPresent(key);
    UUID version = schema.metadata().schemaVersion();
    if (entry != null && version.equals(entry.schemaVersion())) {
      PlannedStatement bound = entry.shared() == null ? null : bind(entry.shared(), text, template);
      return bound != null ? bound : Planner.prepare(text, schema, size);
    }
    if (!version.equals(cachedVersion)) {
      cachedVersion = version;
      // Outdated plans keep old tables in memory, which their weights leave out.
      cache.asMap().replaceAll((_, _) -> SEEN_ONCE);
    }
    PlannedStatement own = Planner.prepare(text, schema, size);
    cache.put(key, entry == null ? SEEN_ONCE : new Entry(version, shared(template, own, schema)));
    return own;
  }

  /**
   * Returns the plan for all statements of a template, or null if there is none.
   *
   * @param example one of these statements
   */
  private static @Nullable PlannedStatement shared(
      StatementTemplate template, PlannedStatement example, Schema schema) {
    // The proposer of a conditional update gets the text, and checks the ID of its own plan.
    if (example.plan().tables().isEmpty() || example.isConditional()) {
      return null;
    }
    int count = template.literals().size();
    if (count == 0) {
      return example;
    }
    try {
      CqlText.Parsed parsed = CqlText.parse(template.text());
      if (parsed.markerCount() != count || PlainMarkers.in(parsed.statement()) != count) {
        return null;
      }
      PlannedStatement shared = Planner.prepare(template.text(), schema, new PlanSize());
      List<ColumnSpec> markers = shared.markers().columns();
      return markers.stream().allMatch(marker -> marker.type() instanceof Scalar) ? shared : null;
    } catch (SyntaxException
        | RequestException
        | InvalidValueException
        | InvalidTypeException markerIsNotAllowed) {
      return null;
    }
  }

  /** Returns a shared plan with the literals of one statement, or null if a value is doubtful. */
  private static @Nullable PlannedStatement bind(
      PlannedStatement shared, String text, StatementTemplate template) {
    if (template.literals().isEmpty()) {
      return shared;
    }
    List<byte @Nullable []> values = new ArrayList<>(template.literals().size());
    for (Term.Literal literal : template.literals()) {
      Scalar type = (Scalar) shared.markers().columns().get(values.size()).type();
      try {
        byte[] value = Literals.parseOrEmpty(type, literal.text());
        ValueCheck.check(type, value, 0, value.length);
        if (value.length == 0 && !type.isEmptyMeaningful()) {
          return null; // the planner refuses it in a vector
        }
        values.add(value);
      } catch (InvalidValueException invalidOrNow) {
        return null; // the planner reports the error, or turns the timestamp 'now' into a call
      }
    }
    return shared.withLiterals(text, BoundValues.of(values));
  }
}
