package io.quorate.cql.where;

import io.quorate.coordinator.index.ColumnIndex;
import io.quorate.cql.expression.ExpressionBuilder;
import io.quorate.cql.parser.Relation;
import io.quorate.cql.parser.Relation.Operator;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.types.CqlType.Scalar;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts a WHERE clause to {@link Restrictions}. It decides which relations select partitions,
 * which select rows within a partition, and which are filters. The checks have the order of
 * Cassandra's, so that a clause with several mistakes gets the same error. Used for one statement.
 */
public final class RestrictionAnalyzer {

  /** The kind of statement with the WHERE clause. */
  public enum Purpose {
    SELECT,
    SELECT_FILTERING,
    /** An UPDATE, or the key columns of an INSERT. */
    UPDATE,
    DELETE;

    boolean modifies() {
      return this == UPDATE || this == DELETE;
    }

    public boolean allowsFiltering() {
      return this == SELECT_FILTERING;
    }
  }

  public static final String NEEDS_FILTERING =
      "Cannot execute this query as it might involve data filtering and thus may have"
          + " unpredictable performance. If you want to execute this query despite the performance"
          + " unpredictability, use ALLOW FILTERING";

  /** The columns and the operator of a relation. */
  private record Form(List<ColumnMetadata> columns, Operator operator) {}

  private final TableMetadata table;
  private final ExpressionBuilder expressions;
  private final Purpose purpose;
  private final IndexChoice indexes;

  /** True if an index supports a relation. Then {@link IndexChoice} decides about filtering. */
  private boolean hasIndex;

  private final List<TypedRelation> onPartitionKey = new ArrayList<>();
  private final List<TypedRelation> onOthers = new ArrayList<>();

  /** The relations on clustering columns, by the position of their first column. */
  private final TreeMap<Integer, List<TypedRelation>> onClustering = new TreeMap<>();

  /** One relation of each form. A new relation is checked against these only. */
  private final Map<Form, TypedRelation> earlier = new LinkedHashMap<>();

  private final List<Restrictions.Filter> filters = new ArrayList<>();
  private Restrictions.@Nullable TokenBound lowerToken;
  private Restrictions.@Nullable TokenBound upperToken;
  private boolean isTokenFixed;

  private RestrictionAnalyzer(TableMetadata table, ExpressionBuilder expressions, Purpose purpose) {
    this.table = table;
    this.expressions = expressions;
    this.purpose = purpose;
    this.indexes = new IndexChoice(purpose.modifies() ? List.of() : ColumnIndex.of(table));
  }

  /**
   * Analyses a clause.
   *
   * @param onlyStatic whether the statement reads or writes static columns, and no column of a row
   */
  public static Restrictions analyze(
      TableMetadata table,
      List<Relation> where,
      ExpressionBuilder expressions,
      Purpose purpose,
      boolean onlyStatic) {
    RestrictionAnalyzer analyzer = new RestrictionAnalyzer(table, expressions, purpose);
    where.forEach(analyzer::add);
    return analyzer.finish(onlyStatic);
  }

  private static String names(List<ColumnMetadata> columns) {
    return columns.stream().map(ColumnMetadata::name).collect(Collectors.joining(", "));
  }

  private static List<ColumnMetadata> columns(List<TypedRelation> relations) {
    return relations.stream().flatMap(each -> each.columns().stream()).distinct().toList();
  }

  // ---- one relation after the other

  private void add(Relation relation) {
    refuseOperator(relation);
    if (relation.target() instanceof Relation.Token) {
      addToken(relation);
      return;
    }
    TypedRelation typed = TypedRelation.of(table, relation, expressions);
    boolean isIndexed = indexes.supports(typed);
    hasIndex |= isIndexed;
    if (typed.operator() == Operator.LIKE && !isIndexed) {
      checkLikeAsFilter(relation, typed.first());
    }
    earlier.values().forEach(typed::checkAfter);
    earlier.putIfAbsent(new Form(typed.columns(), typed.operator()), typed);
    switch (typed.first().kind()) {
      case PARTITION_KEY -> onPartitionKey.add(typed);
      case CLUSTERING -> addClustering(typed, isIndexed);
      case STATIC, REGULAR -> onOthers.add(typed);
    }
  }

  private void checkLikeAsFilter(Relation relation, ColumnMetadata column) {
    if (purpose.modifies() || !ColumnIndex.isText(column.type())) {
      throw RequestException.invalid(
          "LIKE restriction is only supported on properly indexed columns. "
              + relation
              + " is not valid.");
    }
    if (!purpose.allowsFiltering()) {
      throw RequestException.invalid(NEEDS_FILTERING);
    }
  }

  private void refuseOperator(Relation relation) {
    Operator operator = relation.operator();
    if (operator.isAboutElements() && purpose.modifies()) {
      throw RequestException.invalid("Cannot use " + purpose + " with " + operator);
    }
    if (operator == Operator.IS_NOT_NULL) {
      throw RequestException.invalid("Unsupported restriction: " + relation);
    }
    if (operator == Operator.NOT_EQUAL
        && (purpose == Purpose.UPDATE || relation.target() instanceof Relation.Token)) {
      throw RequestException.invalid("Unsupported \"!=\" relation: " + relation);
    }
  }

  private void addClustering(TypedRelation relation, boolean isIndexed) {
    int position = relation.first().position();
    if (!onClustering.isEmpty() && !purpose.allowsFiltering() && !isIndexed) {
      TypedRelation last = onClustering.lastEntry().getValue().getFirst();
      if (last.isSlice() && position > last.first().position()) {
        throw afterSlice("Clustering", relation.first(), last.first());
      }
      if (relation.isSlice() && position < last.first().position()) {
        ColumnMetadata next = table.clustering().get(onClustering.higherKey(position));
        throw afterSlice("PRIMARY KEY", next, relation.first());
      }
    }
    onClustering.computeIfAbsent(position, at -> new ArrayList<>()).add(relation);
  }

  private static RequestException afterSlice(
      String kind, ColumnMetadata column, ColumnMetadata sliced) {
    return RequestException.invalid(
        "%s column \"%s\" cannot be restricted (preceding column \"%s\" is restricted by a non-EQ relation)"
            .formatted(kind, column.name(), sliced.name()));
  }

  private void addToken(Relation relation) {
    checkTokenColumns(
        relation.target().columns().stream().map(name -> Schema.column(table, name)).toList());
    ColumnSpec receiver = Schema.spec(table, "partition key token", Scalar.BIGINT);
    Operator operator = relation.operator();
    Restrictions.TokenBound bound =
        new Restrictions.TokenBound(
            expressions.build(relation.value(), receiver),
            operator.isInclusive() || operator == Operator.EQUAL);
    String key = names(table.partitionKey());
    if (isTokenFixed) {
      throw RequestException.invalid(
          key + " cannot be restricted by more than one relation if it includes an Equal");
    }
    if (operator == Operator.EQUAL) {
      if (hasToken()) {
        throw RequestException.invalid(
            "Columns \"%s\" cannot be restricted by both an equality and an inequality relation"
                .formatted(key));
      }
      isTokenFixed = true;
      lowerToken = bound;
      upperToken = bound;
    } else if ((operator.isLowerBound() ? lowerToken : upperToken) != null) {
      throw RequestException.invalid(
          "More than one restriction was found for the %s bound on %s"
              .formatted(operator.isLowerBound() ? "start" : "end", key));
    } else if (operator.isLowerBound()) {
      lowerToken = bound;
    } else {
      upperToken = bound;
    }
  }

  private boolean hasToken() {
    return lowerToken != null || upperToken != null;
  }

  private void checkTokenColumns(List<ColumnMetadata> columns) {
    List<ColumnMetadata> key = table.partitionKey();
    if (!columns.containsAll(key)) {
      throw RequestException.invalid(
          "The token() function must be applied to all partition key components or none of them");
    }
    if (Set.copyOf(columns).size() < columns.size()) {
      throw RequestException.invalid(
          "The token() function contains duplicate partition key components");
    }
    if (columns.size() > key.size()) {
      throw RequestException.invalid(
          "The token() function must contains only partition key components");
    }
    if (!columns.equals(key)) {
      throw RequestException.invalid(
          "The token function arguments must be in the partition key order: " + names(key));
    }
  }

  // ---- the whole clause

  private Restrictions finish(boolean onlyStatic) {
    Map<Integer, AllowedValues> partitionKey = partitionKey();
    if (onlyStatic && !onClustering.isEmpty()) {
      throw RequestException.invalid(
          purpose.modifies()
              ? "Invalid restrictions on clustering columns since the "
                  + purpose
                  + " statement modifies only static columns"
              : "Cannot restrict clustering columns when selecting only static columns");
    }
    if (purpose == Purpose.UPDATE && !onlyStatic) {
      requireRowKeys();
    }
    List<ClusteringRestriction> clustering = clustering(partitionKey.isEmpty());
    if (!onOthers.isEmpty() && purpose.modifies()) {
      List<ColumnMetadata> sorted = new ArrayList<>(columns(onOthers));
      sorted.sort(Comparator.comparing(ColumnMetadata::name));
      throw RequestException.invalid(
          "Non PRIMARY KEY columns found in where clause: " + names(sorted) + " ");
    }
    filterBy(onOthers);
    return new Restrictions(partitionKey, lowerToken, upperToken, clustering, List.copyOf(filters));
  }

  private boolean mayFilter() {
    return purpose.allowsFiltering() || hasIndex;
  }

  private void filterBy(List<TypedRelation> relations) {
    if (!relations.isEmpty() && !mayFilter()) {
      throw RequestException.invalid(NEEDS_FILTERING);
    }
    for (TypedRelation relation : relations) {
      relation.filters().forEach(filter -> filters.add(indexes.withIndex(filter)));
    }
  }

  /** Returns the values of all key columns; empty if the relations do not name partitions. */
  private Map<Integer, AllowedValues> partitionKey() {
    List<ColumnMetadata> missing = new ArrayList<>(table.partitionKey());
    missing.removeAll(columns(onPartitionKey));
    if (missing.isEmpty() && onPartitionKey.stream().allMatch(TypedRelation::isEquality)) {
      Map<Integer, AllowedValues> values = new TreeMap<>();
      onPartitionKey.forEach(each -> values.put(each.first().position(), each.values()));
      return values;
    }
    if (!purpose.modifies()) {
      filterBy(onPartitionKey);
      return Map.of();
    }
    if (hasToken()) {
      throw RequestException.invalid(
          "The token function cannot be used in WHERE clauses for " + purpose + " statements");
    }
    throw RequestException.invalid(
        missing.isEmpty()
            ? "Only EQ and IN relation are supported on the partition key (unless you use the"
                + " token() function) for "
                + purpose
                + " statements"
            : "Some partition key parts are missing: " + names(missing));
  }

  private List<TypedRelation> clusteringRelations() {
    return onClustering.values().stream().flatMap(List::stream).toList();
  }

  private void requireRowKeys() {
    List<TypedRelation> relations = clusteringRelations();
    if (relations.stream().anyMatch(TypedRelation::isSlice)) {
      throw RequestException.invalid(
          "Slice restrictions are not supported on the clustering columns in UPDATE statements");
    }
    List<ColumnMetadata> missing = new ArrayList<>(table.clustering());
    missing.removeAll(columns(relations));
    if (!missing.isEmpty()) {
      throw RequestException.invalid("Some clustering keys are missing: " + names(missing));
    }
  }

  /**
   * Returns the restrictions of the leading columns. Those after a gap or a range are filters.
   *
   * @param isScan whether the statement does not name its partitions
   */
  private List<ClusteringRestriction> clustering(boolean isScan) {
    if (!mayFilter() && clusteringRelations().stream().anyMatch(TypedRelation::isAboutElements)) {
      throw RequestException.invalid(
          "Clustering columns can only be restricted with CONTAINS with a secondary index or"
              + " filtering");
    }
    List<ClusteringRestriction> leading = new ArrayList<>();
    List<TypedRelation> indexed = new ArrayList<>();
    int next = 0;
    for (List<TypedRelation> relations : onClustering.values()) {
      TypedRelation one = relations.getFirst();
      if (one.first().position() == next && (one.isEquality() || one.isSlice())) {
        leading.add(ClusteringRestriction.of(relations));
        relations.stream().filter(indexes::supports).forEach(indexed::add);
        next += one.isSlice() ? 0 : one.columns().size();
      } else if (mayFilter()) {
        filterBy(relations);
      } else {
        throw RequestException.invalid(
            "PRIMARY KEY column \"%s\" cannot be restricted as preceding column \"%s\" is not restricted"
                .formatted(one.first().name(), table.clustering().get(next).name()));
      }
    }
    if (isScan || leading.size() < onClustering.size()) {
      filterBy(indexed); // so that their indexes are searched
    }
    return List.copyOf(leading);
  }
}
