package io.quorate.cassandra;

import java.io.DataInput;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.cassandra.db.SerializationHeader;
import org.apache.cassandra.db.marshal.AbstractType;
import org.apache.cassandra.db.marshal.UserType;

/**
 * Finds user types in the headers of files. The schema of a snapshot omits those in collections.
 */
final class HeaderTypes {
  private final Map<String, UserType> latest = new HashMap<>();

  private HeaderTypes() {}

  /** Reads the paths of a request, and returns a statement that creates each type. */
  static List<String> read(DataInput in) throws IOException {
    HeaderTypes types = new HeaderTypes();
    for (int left = in.readInt(); left > 0; left--) {
      SerializationHeader.Component header = DataFile.readHeader(in.readUTF()).columns();
      types.add(header.getKeyType());
      header.getClusteringTypes().forEach(types::add);
      header.getStaticColumns().values().forEach(types::add);
      header.getRegularColumns().values().forEach(types::add);
    }
    return types.latest.values().stream()
        .map(type -> type.freeze().toCqlString(false, true))
        .toList();
  }

  private void add(AbstractType<?> type) {
    type.unwrap().subTypes().forEach(this::add);
    if (type.unwrap() instanceof UserType user) {
      latest.merge(user.getNameAsString(), user, (a, b) -> a.size() >= b.size() ? a : b);
    }
  }
}
