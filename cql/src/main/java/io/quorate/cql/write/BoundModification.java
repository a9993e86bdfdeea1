package io.quorate.cql.write;

import io.quorate.cql.request.ExecutionContext;

/** An INSERT, UPDATE or DELETE, with the context that has the values of its markers. */
public record BoundModification(ModificationPlan plan, ExecutionContext context) {}
