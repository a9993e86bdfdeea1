package io.quorate.cql.parser;

import org.jspecify.annotations.Nullable;

/** A selected value of a SELECT, with an optional alias. */
public record Selector(Term term, @Nullable String alias) {}
