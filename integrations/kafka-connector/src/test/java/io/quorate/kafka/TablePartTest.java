package io.quorate.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, another {@code tasks.max} leaves tokens without a task, or loses their cursor.
 */
class TablePartTest {
  private static final List<String> TABLES = List.of("k.a", "k.b", "k.c");

  @Test
  void eachTokenHasOneTaskAndItsNewestCursor() {
    Map<TablePart, String> stored = new HashMap<>();
    String newest = null;
    for (int tasks : new int[] {1, 2, 3, 1, 7, 2, 64, 5}) {
      List<TablePart> parts = parts("k.b", tasks, stored.keySet());
      int[] owners = new int[TablePart.MAX_COUNT];
      for (TablePart part : parts) {
        assertThat(part.offset(stored)).isEqualTo(newest);
        int width = TablePart.MAX_COUNT / part.count();
        for (int i = 0; i < width; i++) {
          assertThat(parts)
              .filteredOn(hasToken(Long.MIN_VALUE + ((long) (part.index() * width + i) << 58)))
              .containsExactly(part);
          owners[part.index() * width + i]++;
        }
      }
      assertThat(owners).containsOnly(1);
      assertThat(TablePart.all("k.b")).containsAll(parts);
      newest = "of " + tasks + " after " + newest;
      for (TablePart part : parts) {
        stored.put(part, newest);
      }
    }
  }

  @Test
  void aPartWithoutAnOffsetTakesThatOfALargerOne() {
    Map<TablePart, String> stored =
        Map.of(new TablePart("k.b", 0, 1), "whole", new TablePart("k.b", 2, 4), "quarter");
    assertThat(parts("k.b", 1, stored.keySet()).stream().map(it -> it + " " + it.offset(stored)))
        .containsExactly("k.b 0/2 whole", "k.b 2/4 quarter", "k.b 3/4 whole");
  }

  private static Predicate<TablePart> hasToken(long token) {
    return part -> part.hasToken(token);
  }

  private static List<TablePart> parts(String table, int tasks, Set<TablePart> stored) {
    List<TablePart> parts = new ArrayList<>();
    for (int task = 0; task < tasks; task++) {
      List<TablePart> shares = TablePart.ofTask(TABLES, task, tasks);
      assertThat(shares).isNotEmpty();
      shares.stream()
          .filter(share -> share.table().equals(table))
          .flatMap(share -> share.divided(stored))
          .forEach(parts::add);
    }
    return parts;
  }
}
