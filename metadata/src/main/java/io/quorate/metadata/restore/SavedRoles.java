package io.quorate.metadata.restore;

import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.roles.Resource;
import io.quorate.metadata.roles.Role;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The parts of the roles that a snapshot of some tables keeps. They have no credentials. */
public final class SavedRoles {
  private SavedRoles() {}

  /**
   * Returns the roles that may have access to some keyspaces, with all that decides on it. A
   * restore compares its outcome with them, and never brings them back.
   */
  public static List<Role> readers(ClusterMetadata metadata, Set<String> keyspaces) {
    return metadata.roles().all().stream()
        .map(role -> reader(role, keyspaces))
        .filter(it -> it.isSuperuser() || !it.memberOf().isEmpty() || !it.permissions().isEmpty())
        .toList();
  }

  /** Encodes roles as a change that stores them. */
  public static byte[] encode(List<Role> roles) {
    return MetadataCodec.encode(new MetadataChange.ChangeRoles(0, roles, new TreeSet<>()));
  }

  /**
   * @throws IllegalArgumentException if the bytes are damaged
   */
  public static List<Role> decode(byte[] bytes) {
    if (MetadataCodec.decodeChange(bytes) instanceof MetadataChange.ChangeRoles roles) {
      return roles.stored();
    }
    throw new IllegalArgumentException("its permissions are damaged");
  }

  private static Role reader(Role role, Set<String> keyspaces) {
    Role reader =
        role.withOnly(it -> it.equals(Resource.ALL_KEYSPACES) || keyspaces.contains(it.keyspace()))
            .withStatus(false, role.isSuperuser());
    for (String inherited : role.memberOf()) {
      reader = reader.withMembership(inherited, true);
    }
    return reader;
  }
}
