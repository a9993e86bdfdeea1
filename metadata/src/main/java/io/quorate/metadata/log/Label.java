package io.quorate.metadata.log;

import io.quorate.metadata.MetadataChange;

/**
 * Describes a change in a few words. It names no role and no setting.
 *
 * @param subject the name of a keyspace or table; empty if there is none
 */
public record Label(String change, String subject) {
  public Label(String change) {
    this(change, "");
  }

  static Label of(MetadataChange change) {
    return switch (change) {
      case MetadataChange.Requested requested -> of(requested.content());
      case MetadataChange.CreateAs as -> of(as.creation());
      case MetadataChange.CreateKeyspace it -> new Label("CREATE KEYSPACE", it.keyspace().name());
      case MetadataChange.AlterKeyspace it -> new Label("ALTER KEYSPACE", it.name());
      case MetadataChange.DropKeyspace it -> new Label("DROP KEYSPACE", it.name());
      case MetadataChange.Annotate it -> new Label("comment or label", it.keyspace());
      case MetadataChange.CreateTable it -> new Label("CREATE TABLE", it.table().name());
      case MetadataChange.AlterTable it -> new Label("ALTER TABLE", it.after().name());
      case MetadataChange.DropTable it -> new Label("DROP TABLE", it.name());
      case MetadataChange.TruncateTable _ -> new Label("TRUNCATE");
      case MetadataChange.RemovalChange _ -> new Label("change of retired tables");
      case MetadataChange.ExpectImport _ -> new Label("import");
      case MetadataChange.CreateType _ -> new Label("CREATE TYPE");
      case MetadataChange.AlterType _ -> new Label("ALTER TYPE");
      case MetadataChange.DropType _ -> new Label("DROP TYPE");
      case MetadataChange.RegisterNode _ -> new Label("node registers");
      case MetadataChange.OwnershipChange _ -> new Label("change of ownership");
      case MetadataChange.RaiseVersion _ -> new Label("features enabled");
      case MetadataChange.ChangeRoles _ -> new Label("change of roles");
      case MetadataChange.ChangeSetting _ -> new Label("change of a setting");
      case MetadataChange.RoundChange _ -> new Label("repair round");
      case MetadataChange.TransactionChange.Admit _ -> new Label("transactions enabled");
      case MetadataChange.TransactionChange _ -> new Label("pause of transactions");
      case MetadataChange.RestoreChange _ -> new Label("restore");
      case MetadataChange.BackupChange _ -> new Label("backup");
    };
  }
}
