package io.quorate.tools.nodetool;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.NodeAnswers.EncryptionStatus;
import io.quorate.admin.api.NodeAnswers.KeyState;
import io.quorate.admin.api.NodeAnswers.KeyUse;
import io.quorate.node.keys.Encryption;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.TextTable;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** {@code nodetool encryption}: the encryption of a node's files. */
@Command(name = "encryption", description = "Manages encryption at rest.")
final class EncryptionCommands extends NodeToolCommand {

  @Command(description = "Shows the keys and the files that use them.")
  int status() {
    return show(NodeAnswers.ENCRYPTION, EncryptionCommands::report);
  }

  @Command(description = "Reloads the keys and switches all files to the newest.")
  int rotate() {
    return print(awaitSuccess(NodeAnswers.ROTATE_KEY), done -> done.outcome() + "\n");
  }

  @Command(description = "Encrypts the remaining plaintext SSTables.")
  int rewrite() {
    return work(List.of(NodeAnswers.ENCRYPT), "encrypted");
  }

  private static String report(EncryptionStatus status) {
    KeyUse use = status.use();
    if (use == null) {
      return "encryption is off\n";
    }
    TextTable table = new TextTable("Key", "State", "Area", "Files", "Size");
    StringBuilder advice = new StringBuilder();
    for (KeyState key : use.keys()) {
      addRows(table, key.id(), key.state(), key.areas());
      if (key.state().equals("unused")) {
        table.row(key.id(), "unused", "-", 0, Amounts.bytes(0));
        advice.append("This node and the kept backups do not need key ");
        advice.append(key.id()).append(".\n");
      }
    }
    addRows(table, "-", "unencrypted", use.unencrypted());
    if (use.unencrypted().containsKey("tables")) {
      advice.append("Run 'nodetool encryption rewrite' to encrypt the tables.\n");
    }
    return table + advice.toString();
  }

  private static void addRows(
      TextTable table, String key, String state, Map<String, Encryption.Amount> areas) {
    areas.forEach((area, amount) ->
        table.row(
            key, state, area.replace('_', ' '), amount.files(), Amounts.bytes(amount.bytes())));
  }
}
