package io.quorate.cql;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.protocol.ColumnSpec;
import io.quorate.protocol.Md5;
import io.quorate.protocol.types.ByteSink;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.CqlType.UserType;
import io.quorate.protocol.types.TypeCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes the id of a prepared statement from its text, its keyspace, and the types of its
 * markers. A client sends values without their types, so only the id says how they were encoded.
 * All nodes with the same schema compute the same id.
 *
 * <p>Drivers fail if a statement has another id when they prepare it again. So the id stays the
 * same under all changes after which the old values are still valid:
 *
 * <ul>
 *   <li>The columns of the result do not count. They are sent with the rows if they may have
 *       changed.
 *   <li>A user type can get new fields, and its fields new names. So the epoch of its creation
 *       counts in place of the fields.
 * </ul>
 */
final class StatementId {
  private final ByteSink out = new ByteSink();
  private final ClusterMetadata metadata;

  private StatementId(ClusterMetadata metadata) {
    this.metadata = metadata;
  }

  static Md5 of(
      String query, @Nullable String keyspace, List<ColumnSpec> markers, ClusterMetadata metadata) {
    StatementId id = new StatementId(metadata);
    id.add(query);
    id.add(keyspace == null ? "" : keyspace);
    markers.forEach(marker -> id.add(marker.type()));
    return Md5.of(id.out.array(), 0, id.out.length());
  }

  private void add(String text) {
    out.writeInt(text.length());
    out.writeUtf8(text);
  }

  private void add(CqlType type) {
    add(type.kind().name());
    if (type instanceof UserType user) {
      add(user);
    } else if (type instanceof CqlType.Scalar) {
      TypeCode.encode(type, out);
    } else {
      out.writeInt(
          type instanceof CqlType.VectorType vector ? vector.dimension() : type.parts().size());
      type.parts().forEach(this::add);
    }
  }

  private void add(UserType type) {
    KeyspaceMetadata keyspace = metadata.keyspace(type.keyspace());
    add(type.name());
    out.writeLong(keyspace == null ? 0 : keyspace.typeEpochs().getOrDefault(type.name(), 0L));
  }
}
