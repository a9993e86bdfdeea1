package io.quorate.node.config;

import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.ParserException;

/** Parses a YAML file of an operator. */
public final class YamlText {
  /** The library builds nested values by recursion. No setting has more than two levels. */
  private static final int MAX_DEPTH = 16;

  private YamlText() {}

  /**
   * @throws org.snakeyaml.engine.v2.exceptions.YamlEngineException if the text is not valid
   */
  public static @Nullable Object load(String yaml) {
    LoadSettings settings = LoadSettings.builder().setAllowDuplicateKeys(false).build();
    int depth = 0;
    for (Event event : new Parse(settings).parseString(yaml)) {
      depth +=
          event instanceof CollectionStartEvent ? 1 : event instanceof CollectionEndEvent ? -1 : 0;
      if (depth > MAX_DEPTH) {
        throw new ParserException("a value is nested too deeply", event.getStartMark());
      }
    }
    return new Load(settings).loadFromString(yaml);
  }
}
