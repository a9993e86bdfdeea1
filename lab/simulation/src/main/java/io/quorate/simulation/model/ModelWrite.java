package io.quorate.simulation.model;

import java.util.List;

/**
 * A write that was applied to a model.
 *
 * @param rows the primary keys that it touches. A partition key alone stands for the static row
 */
public record ModelWrite(String cql, List<List<Integer>> rows) {}
