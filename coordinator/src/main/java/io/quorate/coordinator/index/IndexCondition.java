package io.quorate.coordinator.index;

import io.quorate.sstable.index.TermRange;

/** A condition of a query that an index can answer: a row must have one of the terms. */
public record IndexCondition(ColumnIndex index, TermRange terms) {}
