package io.quorate.cql.schema;

import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.request.RequestException;
import io.quorate.cql.request.Schema;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.Annotations;
import io.quorate.metadata.schema.Annotations.Kind;
import io.quorate.metadata.schema.Annotations.Target;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.SchemaChange;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Plans COMMENT ON and SECURITY LABEL. Stateless. */
final class AnnotationChanges {
  private static final int MAX_LENGTH = 1_024;

  private AnnotationChanges() {}

  /** Returns null if there is nothing to do. */
  static @Nullable PlannedChange annotate(
      ParsedStatement.Annotate statement, Schema schema, OptionWarnings warnings) {
    KeyspaceMetadata keyspace =
        schema.existingKeyspace(schema.modifiableKeyspaceOf(statement.object()), "Keyspace");
    Annotations.Key key =
        new Annotations.Key(
            statement.kind(), statement.target(), statement.object().name(), statement.part());
    String text = text(statement);
    checkExists(key, keyspace);
    if (statement.hasProvider()) {
      warnings.noEffect("FOR", "a label is only stored, without its provider");
    }
    if (key.kind() == Kind.COMMENT && key.target() == Target.TABLE) {
      TableMetadata table = Objects.requireNonNull(keyspace.table(key.object()));
      return TableChanges.altering(
          table,
          table.withOptions(
              TableProperties.apply(Map.of("comment", text), table.options(), warnings)));
    }
    return new PlannedChange(
        new MetadataChange.Annotate(
            keyspace.name(), new Annotations(new TreeMap<>(Map.of(key, text)))),
        new SchemaChange(
            SchemaChange.Change.UPDATED,
            SchemaChange.Target.valueOf(key.target().whole().name()),
            keyspace.name(),
            key.object()));
  }

  /** Returns the new text; empty for null. */
  private static String text(ParsedStatement.Annotate statement) {
    String text = statement.text();
    String noun = noun(statement.kind());
    if (text == null) {
      return "";
    }
    if (text.isEmpty()) {
      throw RequestException.invalid(
          "Cannot set " + noun + " to empty string. Use IS NULL to remove it");
    }
    if (text.length() > MAX_LENGTH) {
      throw RequestException.invalid(
          "A %s can have at most %d characters".formatted(noun, MAX_LENGTH));
    }
    return text;
  }

  private static String noun(Kind kind) {
    return kind.words().toLowerCase(Locale.ROOT);
  }

  private static void checkExists(Annotations.Key key, KeyspaceMetadata keyspace) {
    if (key.isIn(keyspace)) {
      return;
    }
    boolean isOfTable = key.target().whole() == Target.TABLE;
    String object = keyspace.name() + "." + key.object();
    if (isOfTable && keyspace.view(key.object()) != null) {
      throw RequestException.invalid(
          "Cannot set %s on non-regular table %s: it is a materialized view"
              .formatted(noun(key.kind()), object));
    }
    boolean hasObject =
        new Annotations.Key(key.kind(), key.target().whole(), key.object(), "").isIn(keyspace);
    throw RequestException.invalid(
        hasObject
            ? "%s '%s' doesn't exist in %s"
                .formatted(isOfTable ? "Column" : "Field", key.part(), object)
            : "%s '%s' doesn't exist".formatted(isOfTable ? "Table" : "Type", object));
  }
}
