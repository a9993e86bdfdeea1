package io.quorate.metadata;

/** The result of a {@link MetadataChange}. */
public sealed interface ChangeOutcome {

  /** The change took effect: the metadata has a new epoch. */
  record Applied(ClusterMetadata metadata) implements ChangeOutcome {}

  /** There was nothing to do, as {@code IF NOT EXISTS} and {@code IF EXISTS} allow. */
  record Unchanged() implements ChangeOutcome {}

  /** The object to be created exists already. {@code table} is empty for a keyspace. */
  record AlreadyExists(String keyspace, String table, String message) implements ChangeOutcome {}

  /** The change is invalid. The message is for the user. */
  record Invalid(String message) implements ChangeOutcome {}

  /** The metadata that the change was computed from have changed: compute it again. */
  record Conflict() implements ChangeOutcome {}
}
