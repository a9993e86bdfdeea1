package io.quorate.admin.monitor;

import io.quorate.cql.system.OutlierText;
import io.quorate.environment.Printable;
import io.quorate.metadata.roles.Access;
import io.quorate.metadata.schema.ColumnMetadata;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.types.CompositeKey;
import io.quorate.protocol.types.CqlType;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.protocol.types.JavaValues;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Partition keys as text, in the form that {@code nodetool getendpoints} takes: components
 * separated by colons. Long keys are cut. Control characters are escaped, because the text is shown
 * on terminals. {@link OutlierText#isMasked} decides which columns a viewer sees.
 */
public final class KeyText {
  private static final int MAX_LENGTH = 64;

  private KeyText() {}

  /**
   * @param key its encoded components, or the first part of them
   */
  public static String of(TableMetadata table, byte[] key, Access viewer) {
    List<ColumnMetadata> columns = table.partitionKey();
    List<byte[]> components = CompositeKey.decode(key, columns.size());
    List<String> texts = new ArrayList<>();
    for (int i = 0; i < components.size(); i++) {
      texts.add(
          OutlierText.isMasked(table, columns.get(i), viewer)
              ? OutlierText.MASKED
              : text(columns.get(i).type(), components.get(i)));
    }
    String whole = String.join(":", texts);
    String shown = whole.length() <= MAX_LENGTH ? whole : whole.substring(0, MAX_LENGTH - 1) + "…";
    return Printable.line(shown);
  }

  private static String text(CqlType type, byte[] value) {
    Object decoded;
    try {
      decoded = JavaValues.decode(type, value);
    } catch (InvalidValueException e) {
      return hex(value); // the end of a long key is missing
    }
    return switch (decoded) {
      case null -> "";
      case ByteBuffer _ -> hex(value);
      case InetAddress address -> address.getHostAddress();
      default -> decoded.toString();
    };
  }

  private static String hex(byte[] value) {
    return "0x" + HexFormat.of().formatHex(value, 0, Math.min(value.length, MAX_LENGTH));
  }
}
