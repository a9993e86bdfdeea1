package io.quorate.migrate.schema;

import io.quorate.migrate.schema.Catalog.Entry;
import java.util.List;

/**
 * The comment of a table or view that is created by several statements. The first statement sets
 * the mark, and the last one replaces it. So any later run can complete the work of a killed one.
 */
public final class UnfinishedMark {
  private static final String TEXT = "[unfinished: run quorate migrate again]";

  /** The option that sets the mark. */
  public static final String OPTION = "comment = '" + TEXT + "'";

  private UnfinishedMark() {}

  public static boolean isOn(TableDefinition table) {
    return isOn(table.row());
  }

  static boolean isOn(Entry tableOrView) {
    return tableOrView.text("comment").startsWith(TEXT);
  }

  /**
   * Returns the statement that replaces the mark. The mark also goes if the comment is refused.
   *
   * @param alter such as {@code ALTER TABLE shop.orders WITH }
   * @param option such as {@code comment = 'all orders'}
   */
  public static TargetStatement replacement(String subject, String alter, String option) {
    return new TargetStatement(
        subject,
        alter + option,
        true,
        List.of(
            TargetStatement.required(subject, alter + "comment = ''"),
            TargetStatement.of("comment", alter + option)));
  }
}
