package io.quorate.simulation;

import java.util.List;
import java.util.stream.Stream;

/** A part of a {@link Recipe}. All ingredients have different names. */
public sealed interface Ingredient permits Workload, Fault, Setting, NegativeControl {
  String name();

  /** Returns all workloads, faults, settings and negative controls, in this order. */
  static List<Ingredient> all() {
    return Stream.<Ingredient[]>of(
            Workload.values(), Fault.values(), Setting.values(), NegativeControl.values())
        .flatMap(Stream::of)
        .toList();
  }
}
