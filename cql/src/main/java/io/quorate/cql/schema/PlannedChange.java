package io.quorate.cql.schema;

import io.quorate.metadata.MetadataChange;
import io.quorate.protocol.SchemaChange;
import java.util.List;

/**
 * The effect of a statement that changes the schema.
 *
 * @param told the notification for clients
 * @param warnings the warnings for the client that has sent the statement
 */
record PlannedChange(MetadataChange change, SchemaChange told, List<String> warnings) {
  PlannedChange(MetadataChange change, SchemaChange told) {
    this(change, told, List.of());
  }
}
