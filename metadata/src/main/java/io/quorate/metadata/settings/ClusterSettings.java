package io.quorate.metadata.settings;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys of {@code quorate.yaml} that an operator has set for the whole cluster. The metadata
 * only store the texts. The node that proposes a value validates it, because {@code apply} must
 * give the same result in all releases, whichever keys they know. Immutable.
 */
public record ClusterSettings(SortedMap<String, Value> values) {
  public static final ClusterSettings NONE = new ClusterSettings(new TreeMap<>());

  /** The longest key or value, in characters. */
  public static final int MAX_LENGTH = 2_000;

  /**
   * The key with the progress of the init scripts, which is no key of {@code quorate.yaml}. A
   * change is a compare-and-set: its text begins with the epoch of the value that it replaces, or
   * with 0.
   */
  public static final String INIT_SCRIPTS = "init_scripts";

  private static final int MAX_KEYS = 500;

  /**
   * @param text the value, as in {@code quorate.yaml}
   * @param epoch epoch of the change. So a node notices when the same text is set again
   */
  public record Value(String text, long epoch) {}

  public ClusterSettings {
    values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
  }

  /** Returns the values that an operator has set. */
  public SortedMap<String, Value> configured() {
    SortedMap<String, Value> configured = new TreeMap<>(values);
    configured.remove(INIT_SCRIPTS);
    return configured;
  }

  /** Returns the reason why a change is refused; null if it is not. */
  public @Nullable String refusal(String key, @Nullable String text) {
    if (text == null) {
      return null;
    }
    if (key.equals(INIT_SCRIPTS)) {
      Value present = values.get(INIT_SCRIPTS);
      if (!text.startsWith((present == null ? 0 : present.epoch()) + " ")) {
        return "another command runs the init scripts";
      }
    }
    if (Math.max(key.length(), text.length()) > MAX_LENGTH) {
      return "a setting can have at most " + MAX_LENGTH + " characters";
    }
    return values.size() >= MAX_KEYS && !values.containsKey(key)
        ? "a cluster can have at most " + MAX_KEYS + " settings"
        : null;
  }

  public ClusterSettings with(String key, @Nullable String text, long epoch) {
    SortedMap<String, Value> changed = new TreeMap<>(values);
    if (text == null) {
      changed.remove(key);
    } else {
      changed.put(key, new Value(text, epoch));
    }
    return new ClusterSettings(changed);
  }
}
