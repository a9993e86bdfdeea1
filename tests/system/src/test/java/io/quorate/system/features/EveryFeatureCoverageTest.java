package io.quorate.system.features;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cql.parser.CqlText;
import io.quorate.cql.parser.ParsedStatement;
import io.quorate.metadata.schema.IndexMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.system.TestCluster;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If this breaks, a new kind of schema object, type, option or schema change is missing in the
 * scripts of {@link EveryFeature}. Add it there, so that {@link EveryFeatureTest} takes it through
 * all operations.
 */
@Tag("ci")
class EveryFeatureCoverageTest {

  @Test
  void theSchemaHasEveryKindOfObjectTypeAndOption(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory).startNodes(1)) {
      EveryFeature.run(cluster.session(), EveryFeature.SCHEMA, ConsistencyLevel.ONE);
      Collection<KeyspaceMetadata> keyspaces = cluster.node(1).metadata().keyspaces();

      assertThat(missing(keyspaces))
          .containsExactlyInAnyOrder(
              "Replication$Local", // only system keyspaces
              "SyncMode.GROUP", // these two differ from BATCH only in the commit log
              "SyncMode.PERIODIC",
              "TableOptions.memtable"); // CQL knows one value only
      int views = keyspaces.stream().mapToInt(keyspace -> keyspace.views().size()).sum();
      assertThat(
              keyspaces.stream()
                  .flatMap(keyspace -> keyspace.tables().values().stream())
                  .flatMap(table -> table.indexes().stream())
                  .map(IndexMetadata::kind))
          .hasSize(EveryFeature.SEARCHES.size() - views)
          .contains(IndexMetadata.Kind.values());

      // The negative control: a part of the schema is not enough.
      assertThat(missing(keyspaces.stream().filter(one -> !one.name().equals("shop")).toList()))
          .contains("Scalar.COUNTER", "CqlType$VectorType", "ColumnMetadata.mask", "Target.KEYS");
    }
  }

  @Test
  void everyKindOfSchemaChangeIsMadeAfterTheBackup() {
    Set<Class<?>> made = new HashSet<>();
    for (String text : EveryFeature.CHANGES) {
      ParsedStatement statement = CqlText.parse(text).statement();
      made.add(statement.getClass());
      if (statement instanceof ParsedStatement.AlterTable alter) {
        made.add(alter.change().getClass());
      } else if (statement instanceof ParsedStatement.AlterType alter) {
        made.add(alter.change().getClass());
      }
    }

    assertThat(
            Stream.of(
                    ParsedStatement.SchemaStatement.class,
                    ParsedStatement.TableChange.class,
                    ParsedStatement.TypeChange.class)
                .flatMap(kinds -> Stream.of(kinds.getPermittedSubclasses()))
                .filter(kind -> !made.contains(kind))
                .map(Class::getSimpleName))
        .as("only changes that are refused or do nothing")
        .containsExactlyInAnyOrder("AlterColumnType", "AlterFieldType", "DropUnsupported");
  }

  /**
   * Returns the cases of the schema's classes that do not occur: subclasses of sealed types,
   * constants of enums, and fields that always have the same value.
   */
  private static SortedSet<String> missing(Collection<KeyspaceMetadata> keyspaces)
      throws IllegalAccessException {
    Survey survey = new Survey();
    survey.visit(keyspaces);
    survey.check(KeyspaceMetadata.class);
    return survey.missing;
  }

  private static final class Survey {
    private final Map<Field, Set<@Nullable Object>> values = new HashMap<>();

    /** The classes and the constants of enums that occur. */
    private final Set<Object> seen = new HashSet<>();

    private final Set<Type> checked = new HashSet<>();
    private final SortedSet<String> missing = new TreeSet<>();

    void visit(@Nullable Object object) throws IllegalAccessException {
      if (object instanceof Map<?, ?> map) {
        visit(map.keySet());
        visit(map.values());
      } else if (object instanceof Collection<?> elements) {
        for (Object element : elements) {
          visit(element);
        }
      } else if (object instanceof Enum<?>) {
        seen.add(object);
      } else if (object != null && isOurs(object.getClass())) {
        seen.add(object.getClass());
        for (Field field : fields(object.getClass())) {
          values.computeIfAbsent(field, any -> new HashSet<>()).add(field.get(object));
          visit(field.get(object));
        }
      }
    }

    void check(Type type) {
      if (type instanceof ParameterizedType container) {
        Stream.of(container.getActualTypeArguments()).forEach(this::check);
      } else if (type instanceof Class<?> kind && isOurs(kind) && checked.add(kind)) {
        checkClass(kind);
      }
    }

    private void checkClass(Class<?> kind) {
      if (kind.isEnum()) {
        Stream.of(kind.getEnumConstants())
            .filter(constant -> !seen.contains(constant))
            .forEach(
                constant -> missing.add(kind.getSimpleName() + "." + ((Enum<?>) constant).name()));
      } else if (kind.isSealed()) {
        Stream.of(kind.getPermittedSubclasses()).forEach(this::check);
      } else if (!seen.contains(kind)) {
        missing.add(kind.getName().substring(kind.getPackageName().length() + 1));
      }
      for (Field field : kind.isEnum() ? List.<Field>of() : fields(kind)) {
        if (seen.contains(kind) && values.getOrDefault(field, Set.of()).size() < 2) {
          missing.add(kind.getSimpleName() + "." + field.getName());
        }
        check(field.getGenericType());
      }
    }

    private static boolean isOurs(Class<?> kind) {
      return !kind.isArray() && kind.getPackageName().startsWith("io.quorate");
    }

    private static List<Field> fields(Class<?> kind) {
      List<Field> fields = new ArrayList<>(List.of(kind.getDeclaredFields()));
      fields.removeIf(field -> Modifier.isStatic(field.getModifiers()));
      fields.removeIf(field -> Modifier.isVolatile(field.getModifiers())); // caches
      // These are computed from the definitions of views, and lead back to their table.
      fields.removeIf(
          field -> kind == TableMetadata.class && field.getName().matches("views|ofView"));
      fields.forEach(field -> field.setAccessible(true));
      return fields;
    }
  }
}
