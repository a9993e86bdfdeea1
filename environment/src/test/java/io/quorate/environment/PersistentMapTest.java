package io.quorate.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** If this breaks, a change of the schema or the roles loses another table or role. */
class PersistentMapTest {
  @Test
  void eachVersionKeepsTheEntriesOfATreeMap() {
    Random random = new Random(1);
    List<PersistentMap<Integer, Integer>> versions = new ArrayList<>();
    List<TreeMap<Integer, Integer>> expected = new ArrayList<>();
    PersistentMap<Integer, Integer> map = PersistentMap.empty();
    TreeMap<Integer, Integer> model = new TreeMap<>();
    for (int step = 0; step < 3_000; step++) {
      int key = random.nextInt(100);
      assertThat(map.get(key)).isEqualTo(model.get(key));
      if (random.nextInt(3) == 0) {
        map = map.without(key);
        model.remove(key);
      } else {
        map = map.with(key, step);
        model.put(key, step);
      }
      versions.add(map);
      expected.add(new TreeMap<>(model));
    }
    for (int step = 0; step < versions.size(); step++) {
      assertThat(List.copyOf(versions.get(step).entrySet()))
          .isEqualTo(List.copyOf(expected.get(step).entrySet()));
    }
    assertThat(versions).isEqualTo(expected);
  }

  /** Without balance, these keys would form a list, and the recursion would overflow the stack. */
  @Test
  void keysInOrderGiveAShallowTree() {
    PersistentMap<Integer, Integer> map = PersistentMap.empty();
    for (int key = 1; key <= 50_000; key++) {
      map = map.with(key, key).with(-key, key);
    }
    for (int key = 1; key <= 50_000; key++) {
      map = map.without(key);
    }
    assertThat(map.size()).isEqualTo(50_000);
    assertThat(map.lastKey()).isEqualTo(-1);
  }

  @Test
  void aSetChangesWithoutChangingItsPredecessor() {
    PersistentSet<Integer> before = PersistentSet.copyOf(List.of(3, 1, 2));

    PersistentSet<Integer> after = before.without(List.of(1, 7)).with(List.of(0, 3));

    assertThat(List.copyOf(before)).containsExactly(1, 2, 3);
    assertThat(after.equals(new TreeSet<>(List.of(0, 2, 3)))).isTrue();
    assertThat(List.of(after.first(), after.last())).containsExactly(0, 3);
    assertThatThrownBy(after::clear).isInstanceOf(UnsupportedOperationException.class);
  }
}
