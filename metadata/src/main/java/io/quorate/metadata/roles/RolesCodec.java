package io.quorate.metadata.roles;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The encoding of roles in the log and the snapshots of the metadata ring.
 *
 * <pre>
 * roles       := epoch i64 | count i32 | role*
 * role        := id 16 bytes | name text | can log in u8 | is superuser u8
 *              | credentials | limits | member of texts | count i32 | permissions*
 * credentials := password hash text | token hash text | identities texts
 * limits      := data centres texts | networks texts
 *              | requests per second i32 | connections i32 | concurrent scans i32
 * permissions := kind of resource u8 | keyspace text | name text | a bit for each permission u16
 * texts       := count i32 | text*;   text := length u16 | modified UTF-8
 * </pre>
 */
public final class RolesCodec {
  private RolesCodec() {}

  public static void write(DataOutputStream out, Roles roles) throws IOException {
    out.writeLong(roles.epoch());
    out.writeInt(roles.all().size());
    for (Role role : roles.all()) {
      write(out, role);
    }
  }

  public static Roles readRoles(DataInputStream in) throws IOException {
    long epoch = in.readLong();
    SortedMap<String, Role> byName = new TreeMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      Role role = readRole(in);
      byName.put(role.name(), role);
    }
    return new Roles(epoch, byName);
  }

  public static void write(DataOutputStream out, Role role) throws IOException {
    out.writeLong(role.id().getMostSignificantBits());
    out.writeLong(role.id().getLeastSignificantBits());
    out.writeUTF(role.name());
    out.writeBoolean(role.canLogin());
    out.writeBoolean(role.isSuperuser());
    out.writeUTF(role.credentials().passwordHash());
    out.writeUTF(role.credentials().tokenHash());
    writeTexts(out, role.credentials().identities());
    writeTexts(out, role.limits().datacenters());
    writeTexts(out, role.limits().networks());
    out.writeInt(role.limits().requestsPerSecond());
    out.writeInt(role.limits().connections());
    out.writeInt(role.limits().concurrentScans());
    writeTexts(out, role.memberOf());
    out.writeInt(role.permissions().size());
    for (Map.Entry<Resource, Set<Permission>> granted : role.permissions().entrySet()) {
      write(out, granted.getKey(), granted.getValue());
    }
  }

  public static Role readRole(DataInputStream in) throws IOException {
    return new Role(
        new UUID(in.readLong(), in.readLong()),
        in.readUTF(),
        in.readBoolean(),
        in.readBoolean(),
        new Credentials(in.readUTF(), in.readUTF(), new TreeSet<>(readTexts(in))),
        new RoleLimits(
            readTexts(in),
            readTexts(in).stream().map(Cidr::parse).toList(),
            in.readInt(),
            in.readInt(),
            in.readInt()),
        new TreeSet<>(readTexts(in)),
        readPermissions(in));
  }

  @SuppressWarnings("EnumOrdinal") // both enums say that their positions are stored
  private static void write(DataOutputStream out, Resource resource, Set<Permission> granted)
      throws IOException {
    out.writeByte(resource.kind().ordinal());
    out.writeUTF(resource.keyspace());
    out.writeUTF(resource.name());
    out.writeShort(granted.stream().mapToInt(permission -> 1 << permission.ordinal()).sum());
  }

  private static SortedMap<Resource, Set<Permission>> readPermissions(DataInputStream in)
      throws IOException {
    SortedMap<Resource, Set<Permission>> all = new TreeMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      Resource.Kind kind = at(Resource.Kind.values(), in.readUnsignedByte());
      Resource resource = new Resource(kind, in.readUTF(), in.readUTF());
      Set<Permission> granted = EnumSet.noneOf(Permission.class);
      for (int bits = in.readUnsignedShort(); bits != 0; bits &= bits - 1) {
        granted.add(at(Permission.values(), Integer.numberOfTrailingZeros(bits)));
      }
      all.put(resource, granted);
    }
    return all;
  }

  private static <T> T at(T[] known, int position) throws IOException {
    if (position >= known.length) {
      throw new IOException("unknown kind " + position + " of resource or permission");
    }
    return known[position];
  }

  private static void writeTexts(DataOutputStream out, Collection<?> values) throws IOException {
    out.writeInt(values.size());
    for (Object value : values) {
      out.writeUTF(value.toString());
    }
  }

  private static List<String> readTexts(DataInputStream in) throws IOException {
    List<String> texts = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      texts.add(in.readUTF());
    }
    return texts;
  }
}
