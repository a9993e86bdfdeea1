package io.quorate.cql;

/** An INSERT, UPDATE or DELETE, with the context that has the values of its markers. */
record BoundModification(ModificationPlan plan, ExecutionContext context) {}
