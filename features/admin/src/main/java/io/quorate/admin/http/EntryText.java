package io.quorate.admin.http;

import io.quorate.admin.api.RingAnswers.DescribedEntry;
import io.quorate.metadata.log.Label;
import io.quorate.metadata.log.MetadataLog;
import io.quorate.raft.Entry;

/** Describes an entry of the metadata log in a few words. It names no role and no setting. */
final class EntryText {
  private EntryText() {}

  static DescribedEntry describe(Entry entry) {
    Label label = label(entry);
    return new DescribedEntry(
        entry.index(),
        entry.term(),
        label.change(),
        label.subject().isEmpty() ? null : label.subject());
  }

  private static Label label(Entry entry) {
    if (entry.kind() == Entry.Kind.CONFIGURATION) {
      return new Label("change of voters");
    }
    if (entry.isNoOp()) {
      return new Label("new leader");
    }
    try {
      return MetadataLog.label(entry.command());
    } catch (RuntimeException ofNewerVersion) {
      return new Label("unknown change");
    }
  }
}
