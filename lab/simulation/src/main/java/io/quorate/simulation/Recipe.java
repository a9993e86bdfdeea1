package io.quorate.simulation;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Everything that a run depends on. Equal recipes give equal runs.
 *
 * @param seconds the simulated time for which faults strike
 * @param spareNodes the number of nodes beyond three, or beyond the number of replicas
 * @param calm multiplies the pauses between faults. Frequent faults hide some mistakes: for
 *     example, they keep tombstones from being purged
 * @param selection the faults that do strike
 */
public record Recipe(
    long seed,
    int seconds,
    int spareNodes,
    int calm,
    List<Ingredient> ingredients,
    FaultSelection selection) {

  /**
   * Sorts the ingredients, and adds the other ingredients that they need.
   *
   * @throws IllegalArgumentException if a rule excludes the combination
   */
  public Recipe {
    ingredients = Combinations.complete(ingredients);
    String objection = Combinations.objection(ingredients);
    if (objection != null) {
      throw new IllegalArgumentException(objection);
    }
  }

  /** Returns this recipe with more ingredients. */
  public Recipe with(Ingredient... more) {
    return of(Stream.concat(ingredients.stream(), Stream.of(more)));
  }

  /** Returns this recipe without some ingredients, unless the remaining ones need them. */
  public Recipe without(Ingredient... fewer) {
    return of(ingredients.stream().filter(each -> !List.of(fewer).contains(each)));
  }

  private Recipe of(Stream<Ingredient> others) {
    return new Recipe(seed, seconds, spareNodes, calm, others.toList(), selection);
  }

  /**
   * Returns a recipe with the same cluster, clients and checks, in which only some faults strike.
   */
  public Recipe only(FaultSelection faults) {
    return new Recipe(seed, seconds, spareNodes, calm, ingredients, faults);
  }

  /** Returns whether the recipe has at least one of some ingredients. */
  public boolean has(Ingredient... any) {
    return !Collections.disjoint(ingredients, Arrays.asList(any));
  }

  <T extends Ingredient> List<T> all(Class<T> kind) {
    return ingredients.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  int replicas() {
    return has(Setting.ONE_REPLICA)
        ? 1
        : has(Setting.TWO_REPLICAS) ? 2 : has(Setting.FIVE_REPLICAS) ? 5 : 3;
  }

  /**
   * The number of nodes at the start. A move needs one node more than there are replicas. With two
   * more, most ranges keep their replicas during a move.
   */
  int nodes() {
    int usual =
        (has(Setting.SPARSE_RING) ? 5 : Math.max(3, replicas()))
            + spareNodes
            + (has(Setting.MANY_NODES) ? 4 : 0);
    return Math.max(usual, has(Fault.CHURN) ? 5 : has(Fault.MOVES) ? 4 : 3);
  }
}
