package io.quorate.metadata.rules;

import io.quorate.metadata.ChangeOutcome;
import io.quorate.metadata.ClusterMetadata;
import io.quorate.metadata.MetadataChange;
import io.quorate.metadata.schema.KeyspaceMetadata;
import io.quorate.metadata.schema.SchemaSize;
import java.util.function.Supplier;

/**
 * Bounds the schema and the roles, which each node keeps in its heap. They have separate limits, so
 * a full schema does not stop the administration of roles. A change that adds nothing is never
 * refused, even if an earlier release has left more than the limit. Stateless.
 */
final class MetadataLimits {
  private static final long MAX_SCHEMA_BYTES = 64 << 20;
  private static final long MAX_ROLES_BYTES = 32 << 20;

  private static final ChangeOutcome FULL_SCHEMA =
      full(
          "schema",
          MAX_SCHEMA_BYTES,
          "Drop tables, views, indexes or types, or remove comments. A dropped column counts until"
              + " its table is dropped");
  private static final ChangeOutcome FULL_ROLES =
      full("roles and permissions", MAX_ROLES_BYTES, "Drop roles, or revoke permissions");

  private MetadataLimits() {}

  private static ChangeOutcome full(String part, long maxBytes, String remedy) {
    return new ChangeOutcome.Invalid(
        "The %s of the cluster would need more than %s MiB of memory on each node. %s"
            .formatted(part, maxBytes >> 20, remedy));
  }

  /** Returns the outcome that {@code rules} give for a change, unless it exceeds a limit. */
  static ChangeOutcome apply(
      ClusterMetadata before, MetadataChange change, Supplier<ChangeOutcome> rules) {
    if (change instanceof MetadataChange.OwnershipChange) {
      return rules.get();
    }
    // The result of this small change could fill the heap, so it is measured in advance.
    if (change instanceof MetadataChange.AlterType alter) {
      KeyspaceMetadata keyspace = before.keyspace(alter.keyspaceName());
      long growthBytes =
          keyspace == null ? 0 : SchemaSize.growth(keyspace, alter.before(), alter.after());
      if (growthBytes > 0 && schemaBytes(before) + growthBytes > MAX_SCHEMA_BYTES) {
        return FULL_SCHEMA;
      }
    }
    ChangeOutcome outcome = rules.get();
    if (outcome instanceof ChangeOutcome.Applied(ClusterMetadata after)) {
      long bytes = after.schemaEpoch() == before.schemaEpoch() ? 0 : schemaBytes(after);
      if (bytes > MAX_SCHEMA_BYTES && bytes > schemaBytes(before)) {
        return FULL_SCHEMA;
      }
      if (after.roles().sizeBytes() > Math.max(MAX_ROLES_BYTES, before.roles().sizeBytes())) {
        return FULL_ROLES;
      }
    }
    return outcome;
  }

  private static long schemaBytes(ClusterMetadata metadata) {
    return metadata.keyspaces().stream().mapToLong(SchemaSize::of).sum();
  }
}
