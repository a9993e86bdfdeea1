package io.quorate.tools.nodetool;

import io.quorate.admin.api.RestoreAnswers.Restored;
import io.quorate.admin.api.SnapshotAnswers.Contents;
import io.quorate.admin.api.SnapshotAnswers.Created;
import io.quorate.admin.api.SnapshotAnswers.Exported;
import io.quorate.admin.api.SnapshotAnswers.Intact;
import io.quorate.admin.api.SnapshotAnswers.ListedSnapshot;
import io.quorate.admin.api.SnapshotAnswers.Verified;
import io.quorate.sstable.snapshot.SnapshotImport.Imported;
import io.quorate.tools.cli.Amounts;
import io.quorate.tools.cli.TextTable;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

/** Formats the answers of a node about snapshots. */
final class SnapshotReports {
  private SnapshotReports() {}

  static String made(Created snapshot) {
    return "snapshot "
        + snapshot.snapshot()
        + ": "
        + count(snapshot.contents().tables().size(), "table")
        + ", "
        + count(snapshot.contents().files(), "file")
        + ", "
        + Amounts.bytes(snapshot.contents().bytes())
        + "\n";
  }

  static String list(ListedSnapshot[] all) {
    List<ListedSnapshot> ordinary = new ArrayList<>();
    TextTable automatic = new TextTable("Auto snapshot", "Created", "Size", "Expires");
    for (ListedSnapshot one : all) {
      if (one.intact() != null && one.state().equals("AUTO")) {
        Contents contents = one.intact().contents();
        automatic.row(
            one.snapshot(),
            time(contents.createdMillis()),
            Amounts.bytes(contents.bytes()),
            expiry(contents));
      } else {
        ordinary.add(one);
      }
    }
    if (ordinary.size() == all.length) {
      return ordinary.isEmpty() ? "no snapshots\n" : listOrdinary(ordinary);
    }
    return (ordinary.isEmpty() ? "" : listOrdinary(ordinary) + "\n")
        + automatic
        + "\nAn auto snapshot undoes a TRUNCATE or DROP; see 'nodetool autosnapshot'.\n";
  }

  private static String expiry(Contents contents) {
    return contents.expiresMillis() == 0 ? "never" : time(contents.expiresMillis());
  }

  private static String listOrdinary(List<ListedSnapshot> all) {
    TextTable table =
        new TextTable("Name", "Created", "Tables", "Size", "New", "Own", "Expires", "State");
    for (ListedSnapshot one : all) {
      String state = one.state().toLowerCase(Locale.ROOT);
      Intact intact = one.intact();
      if (intact == null) {
        String none = Amounts.bytes(0);
        table.row(one.snapshot(), "", 0, none, none, none, "never", state);
        continue;
      }
      Contents contents = intact.contents();
      table.row(
          one.snapshot(),
          time(contents.createdMillis()),
          contents.tables().size(),
          Amounts.bytes(contents.bytes()),
          Amounts.bytes(intact.newBytes()),
          Amounts.bytes(intact.ownBytes()),
          expiry(contents),
          state);
    }
    return table
        + "\n"
        + "New: not in the previous snapshot. Own: no longer used by a table, freed by clearing.\n";
  }

  static String verified(Verified answer) {
    List<String> problems = answer.problems();
    String verdict = problems.isEmpty() ? "intact" : "damaged: " + count(problems.size(), "file");
    return Reports.lines("", problems) + "snapshot " + answer.snapshot() + " is " + verdict + "\n";
  }

  static String exported(Exported answer) {
    return "exported "
        + answer.snapshot()
        + ": "
        + count(answer.files(), "file")
        + ", "
        + Amounts.bytes(answer.bytes())
        + "; copied "
        + answer.copiedFiles()
        + ", "
        + Amounts.bytes(answer.copiedBytes())
        + "\n";
  }

  static String imported(Imported answer) {
    StringBuilder out = new StringBuilder("imported ");
    out.append(count(answer.tables().size(), "table"))
        .append(" from ")
        .append(count(answer.hosts().size(), "node"))
        .append(": ")
        .append(count(answer.copiedFiles(), "file"))
        .append(" copied, ")
        .append(answer.rewrittenFiles())
        .append(" rewritten, ")
        .append(Amounts.bytes(answer.bytes()))
        .append('\n');
    List<UUID> absent = answer.absentHosts();
    if (!absent.isEmpty()) {
      out.append("without the exports of ").append(count(absent.size(), "node")).append(":\n");
      out.append(Reports.lines("  ", absent));
    }
    long missing = answer.missingFiles();
    if (missing > 0) {
      out.append(count(missing, "file")).append(" had been damaged before the snapshot\n");
    }
    return out + Reports.lines("", answer.omissions());
  }

  static String restored(Restored restore) {
    StringBuilder out = new StringBuilder("restored ");
    out.append(restore.time() == null ? restore.backup() : restore.time())
        .append(" at ")
        .append(count(restore.nodes(), "node"))
        .append(": ")
        .append(count(restore.tables().size(), "table"))
        .append('\n');
    long damaged = restore.damagedFiles();
    if (damaged > 0) {
      out.append("skipped: ").append(count(damaged, "damaged file")).append('\n');
    }
    if (restore.missingFiles() > 0) {
      out.append("some files were damaged before the backup: only other replicas had their rows\n");
    }
    return out
        + Reports.lines("", restore.notes())
        + Reports.lines("down; rerun the restore when it is up: ", restore.down());
  }

  static String count(long count, String what) {
    return count + " " + what + (count == 1 ? "" : "s");
  }

  static String time(long millis) {
    return millis == 0
        ? ""
        : DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm", Locale.ROOT)
            .format(Instant.ofEpochMilli(millis).atZone(ZoneId.systemDefault()));
  }
}
