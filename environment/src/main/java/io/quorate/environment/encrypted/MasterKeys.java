package io.quorate.environment.encrypted;

import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the operator. They encrypt only the data keys of files. Immutable.
 *
 * <p>Their text has a key on each line: 32 bytes in Base64. The last key is the current one, which
 * new files use. Empty lines, and lines that begin with {@code #}, are ignored.
 *
 * <p>The id of a key is the first 8 bytes of its SHA-256, in hex. So a wrong key has another id,
 * and is never mistaken for damage.
 */
public final class MasterKeys {
  static final int ID_BYTES = 8;

  private static final Pattern KEY = Pattern.compile("[A-Za-z0-9+/]{43}=");

  private final String source;
  private final SequencedMap<String, AesKey> byId;

  private MasterKeys(String source, SequencedMap<String, AesKey> byId) {
    this.source = source;
    this.byId = byId;
  }

  /**
   * Parses the text of keys.
   *
   * @param source the place of the text, for messages
   */
  public static MasterKeys parse(String source, String text) throws IOException {
    String advice = "; 'openssl rand -base64 32' prints a key";
    SequencedMap<String, AesKey> byId = new LinkedHashMap<>();
    List<String> lines = text.lines().map(String::strip).toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (KEY.matcher(line).matches()) {
        byte[] key = Base64.getDecoder().decode(line);
        byId.putLast(idOf(key), new AesKey(key));
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        throw new IOException(
            "line " + (i + 1) + " of " + source + " is not 32 bytes in Base64" + advice);
      }
    }
    if (byId.isEmpty()) {
      throw new IOException(source + " has no encryption key" + advice);
    }
    return new MasterKeys(source, byId);
  }

  private static String idOf(byte[] key) {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(key), 0, ID_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /** The place of the keys, for messages. */
  public String source() {
    return source;
  }

  /** The ids of all keys, in the order of their lines. */
  public List<String> ids() {
    return List.copyOf(byId.keySet());
  }

  public String currentId() {
    return byId.sequencedKeySet().getLast();
  }

  AesKey current() {
    return Objects.requireNonNull(find(currentId()));
  }

  @Nullable AesKey find(String id) {
    return byId.get(id);
  }
}
