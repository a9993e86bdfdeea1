package io.quorate.tools.migrate;

import io.quorate.admin.api.Json;
import io.quorate.migrate.schema.ClusterSchema;
import io.quorate.migrate.schema.TableClaims;
import io.quorate.tools.cli.QuorateCommand;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/** Ends a migration that is not to be finished. It needs only the target. */
@Command(
    name = "release",
    description = "Abandons a migration, so that the target purges tombstones again.")
final class MigrateReleaseCommand extends QuorateCommand {
  @ParentCommand private MigrateCommand parent = new MigrateCommand();

  /** The result in JSON. */
  record Released(int tables) {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    MigrateOptions options = parent.options;
    try (ClusterLink target = options.connectToTarget();
        FileChannel _ = Migration.lock(options)) {
      ClusterSchema schema = target.schema();
      options.chosen().check(schema, target.side());
      Migration.forget(options, target);
      TableClaims.remove(
          target.session(), schema.tables().stream().filter(options.chosen()::has).toList());
      int tables = SchemaMove.release(target, options.chosen()::has);
      out()
          .println(
              options.isJson
                  ? Json.write(new Released(tables))
                  : "released " + RemarkText.counts(Map.of("table", tables)));
      return 0;
    }
  }
}
