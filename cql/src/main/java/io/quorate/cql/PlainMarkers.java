package io.quorate.cql;

import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.parser.Relation;
import io.quorate.cql.parser.Term;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Counts the markers that mean the same as a literal in their place: values for columns and their
 * parts, limits, timestamps and TTLs. Other markers are not counted. For example, a literal in a
 * call or beside an operator also chooses the function. Stateless.
 */
final class PlainMarkers {
  private PlainMarkers() {}

  static int in(ParsedStatement statement) {
    return switch (statement) {
      case ParsedStatement.Select select ->
          inWhere(select.where())
              + select.orderBy().stream().mapToInt(each -> in(each.near())).sum()
              + (select.changes() == null ? 0 : in(select.changes().cursor()))
              + in(select.perPartitionLimit())
              + in(select.limit());
      case ParsedStatement.Insert insert -> in(insert.attributes()) + in(insert.values());
      case ParsedStatement.InsertJson insert -> in(insert.attributes()) + in(insert.json());
      // A collection of markers is built, and counts as work, for each row again.
      case ParsedStatement.Update update
          when update.where().stream().anyMatch(each -> each.value() instanceof Term.InList) ->
          0;
      case ParsedStatement.Update update ->
          in(update.attributes())
              + update.assignments().stream().mapToInt(set -> in(set.key()) + in(set.value())).sum()
              + inWhere(update.where());
      case ParsedStatement.Delete delete ->
          in(delete.attributes())
              + delete.deletions().stream().mapToInt(each -> in(each.element())).sum()
              + inWhere(delete.where());
      case ParsedStatement.Batch batch ->
          in(batch.attributes()) + batch.modifications().stream().mapToInt(PlainMarkers::in).sum();
      default -> 0;
    };
  }

  private static int in(ParsedStatement.Attributes attributes) {
    return in(attributes.timestamp()) + in(attributes.timeToLive());
  }

  private static int in(List<Term> terms) {
    return terms.stream().mapToInt(PlainMarkers::in).sum();
  }

  private static int in(@Nullable Term term) {
    return switch (term) {
      case Term.Marker _ -> 1;
      case Term.ListOf _, Term.SetOf _, Term.MapOf _, Term.TupleOf _ ->
          in(Objects.requireNonNull(term).parts());
      case Term.Fields fields -> in(fields.fields().stream().map(Term.Field::value).toList());
      case Term.InList list -> in(list.elements());
      case null, default -> 0;
    };
  }

  private static int inWhere(List<Relation> where) {
    int count = 0;
    for (Relation relation : where) {
      count += in(relation.value());
      count += relation.target() instanceof Relation.Element element ? in(element.key()) : 0;
    }
    return count;
  }
}
