package io.quorate.tools.nodetool;

import io.quorate.tools.Amounts;
import io.quorate.tools.CommandFailed;
import io.quorate.tools.Json;
import io.quorate.tools.TextTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code nodetool encryption}: the encryption of a node's files. */
@Command(
    name = "encryption",
    description = "The encryption of a node's files: status, rotate, rewrite.")
final class EncryptionCommands extends CommandGroup {

  @Command(description = "Shows the keys, and the files that need each of them.")
  int status() {
    return nodetool().show("/v1/encryption", Map.of(), EncryptionCommands::report);
  }

  @Command(description = "Reads the keys again, and puts all files under the last one.")
  int rotate() {
    Json begun =
        nodetool().node().parsed(nodetool().node().post("/v1/encryption/rotate", Map.of()));
    long id = Long.parseLong(begun.at("tasks").elements().getFirst().text());
    Json task =
        new TaskWatch(nodetool().node(), commandLine().getErr()).awaitEnd(List.of(id)).getFirst();
    if (!task.text("state").equals("DONE")) {
      throw new CommandFailed(task.text("outcome"));
    }
    return nodetool().print(task, done -> done.text("outcome") + "\n");
  }

  @Command(description = "Rewrites the SSTables from the time before encryption was switched on.")
  int rewrite() {
    return nodetool().work("/v1/encryption/rewrite", "encrypted", new HashMap<>());
  }

  private static String report(Json status) {
    if (!status.bool("enabled")) {
      return "encryption is off\n";
    }
    TextTable table = new TextTable("Key", "State", "Area", "Files", "Size");
    StringBuilder advice = new StringBuilder();
    for (Json key : status.at("keys").elements()) {
      addRows(table, key.text("id"), key.text("state"), key.at("areas"));
      if (key.text("state").equals("unused")) {
        table.row(key.text("id"), "unused", "-", 0, Amounts.bytes(0));
        advice.append("This node and its backup directory do not need key ");
        advice.append(key.text("id")).append(".\n");
      }
    }
    addRows(table, "-", "unencrypted", status.at("unencrypted"));
    if (status.at("unencrypted").fields().containsKey("tables")) {
      advice.append("Run 'nodetool encryption rewrite' to encrypt the tables.\n");
    }
    return table + advice.toString();
  }

  private static void addRows(TextTable table, String key, String state, Json areas) {
    areas
        .fields()
        .forEach((area, amount) ->
            table.row(
                key,
                state,
                area.replace('_', ' '),
                amount.number("files"),
                Amounts.bytes(amount.number("bytes"))));
  }
}
