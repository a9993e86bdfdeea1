package io.quorate.cql.system;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The table system_views.settings: the keys of {@code quorate.yaml}, with the values that this node
 * uses. Like the {@link ActivityTables}, it needs a permission.
 */
public final class SettingsTable {
  private SettingsTable() {}

  /**
   * One setting of a node. Values are written as in {@code quorate.yaml}.
   *
   * @param value the value that the node uses
   * @param origin the source of this value: {@code default}, {@code file}, {@code cluster} or
   *     {@code local}
   * @param configured the value in the node's {@code quorate.yaml}, or else the default
   * @param cluster the value for the whole cluster; null if there is none
   */
  public record Setting(
      String name, String value, String origin, String configured, @Nullable String cluster) {}

  static VirtualTable of(Supplier<List<Setting>> settings) {
    return VirtualTable.of(
        "system_views",
        "settings",
        "name text PK, value text, origin text, configured text, cluster text",
        rows -> {
          for (Setting setting : settings.get()) {
            rows.begin()
                .set("name", setting.name)
                .set("value", setting.value)
                .set("origin", setting.origin)
                .set("configured", setting.configured)
                .set("cluster", setting.cluster);
          }
        });
  }
}
