package io.quorate.metadata.schema;

import io.quorate.protocol.types.CqlType.UserType;
import java.util.Collections;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The texts that {@code COMMENT ON} and {@code SECURITY LABEL} have given to a keyspace and its
 * objects. They are only shown. The comment of a table is not here: it is one of its options.
 * Immutable.
 */
public record Annotations(SortedMap<Key, String> texts) {
  public static final Annotations NONE = new Annotations(new TreeMap<>());

  /** The kind of text. */
  public enum Kind {
    COMMENT,
    SECURITY_LABEL;

    /** Returns the first words of the statement. */
    public String words() {
      return name().replace('_', ' ');
    }
  }

  /** The kind of object that has a text. */
  public enum Target {
    KEYSPACE,
    TABLE,
    COLUMN,
    TYPE,
    FIELD;

    /** Returns the table for a column, the type for a field, and otherwise this kind. */
    public Target whole() {
      return this == COLUMN ? TABLE : this == FIELD ? TYPE : this;
    }
  }

  /**
   * The place of a text.
   *
   * @param object the name of the table or type; empty for the keyspace
   * @param part the name of the column or field; otherwise empty
   */
  public record Key(Kind kind, Target target, String object, String part)
      implements Comparable<Key> {
    private static final Comparator<Key> ORDER =
        Comparator.comparing(Key::object)
            .thenComparing(Key::target)
            .thenComparing(Key::part)
            .thenComparing(Key::kind);

    @Override
    public int compareTo(Key other) {
      return ORDER.compare(this, other);
    }

    public Key named(String otherObject, String otherPart) {
      return new Key(kind, target, otherObject, otherPart);
    }

    /** Returns whether a keyspace has the object of this key. */
    public boolean isIn(KeyspaceMetadata keyspace) {
      TableMetadata table = keyspace.table(object);
      UserType type = keyspace.type(object);
      return switch (target) {
        case KEYSPACE -> true;
        case TABLE -> table != null;
        case COLUMN -> table != null && table.column(part) != null;
        case TYPE -> type != null;
        case FIELD -> type != null && type.fieldIndex(part) >= 0;
      };
    }

    /** Returns this key after a change that may rename or drop its object; null after a drop. */
    public @Nullable Key following(KeyspaceMetadata before, KeyspaceMetadata after) {
      TableMetadata table = after.table(object);
      TableMetadata oldTable = before.table(object);
      ColumnMetadata oldColumn = oldTable == null ? null : oldTable.column(part);
      if (target == Target.COLUMN && table != null && oldColumn != null) {
        ColumnMetadata column = table.column(oldColumn.id());
        return column == null ? null : named(object, column.name());
      }
      UserType type = after.type(object);
      UserType oldType = before.type(object);
      int field = oldType == null ? -1 : oldType.fieldIndex(part);
      if (target == Target.FIELD && type != null && field >= 0 && field < type.parts().size()) {
        return named(object, type.fieldNames().get(field));
      }
      return isIn(after) ? this : null;
    }
  }

  public Annotations {
    texts = Collections.unmodifiableSortedMap(new TreeMap<>(texts));
  }

  public boolean isEmpty() {
    return texts.isEmpty();
  }

  /** Returns these texts with others. An empty text removes the text of its key. */
  public Annotations with(Annotations changes) {
    SortedMap<Key, String> changed = new TreeMap<>(texts);
    changed.putAll(changes.texts);
    changed.values().removeIf(String::isEmpty);
    return new Annotations(changed);
  }

  /** Returns the texts of the keyspace, of a table and its columns, or of a type and its fields. */
  public Annotations of(Target whole, String object) {
    Key first = new Key(Kind.COMMENT, Target.KEYSPACE, object, "");
    return new Annotations(texts.subMap(first, first.named(object + "\0", "")))
        .mapped(key -> key.target.whole() == whole ? key : null);
  }

  /**
   * Returns the texts under other keys.
   *
   * @param keys gives null for a text that is left out
   */
  public Annotations mapped(Function<Key, @Nullable Key> keys) {
    SortedMap<Key, String> mapped = new TreeMap<>();
    texts.forEach((key, text) -> {
      Key other = keys.apply(key);
      if (other != null) {
        mapped.put(other, text);
      }
    });
    return new Annotations(mapped);
  }
}
