package io.quorate.metadata.codec;

import io.quorate.metadata.settings.ClusterVersion;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The encoding of the number of a {@link ClusterVersion}, as a set of texts. Release 0.4.0 has
 * names of features in this place, and accepts only nodes that have all its names. So the versions
 * of 0.5.0 have these names too. Later versions have only their number.
 */
final class VersionCodec {
  private static final String PREFIX = "version-";
  private static final int FIRST_WITHOUT_NAMES = 600;

  private static final List<String> NAMES =
      List.of(
          """
          absent-newcomers annotations auto-snapshots backdated-tables backup-cuts
          backup-retention change-feed clock-rewinds constraints counter-leaders
          counter-terms distinct-lists feed-series former-replicas grace-periods host-ids
          init-scripts java-patterns materialized-views metadata-limits named-streams
          partial-schedules past-rings paused-schedules peer-catch-up regions replica-scans
          replication-checks restores safe-undo serial-reasons strong-compression
          superseded-logs transactions unlimited-lifetimes vector-search workloads
          """
              .split("\\s+"));

  private VersionCodec() {}

  static SortedSet<String> encode(int version) {
    SortedSet<String> texts = new TreeSet<>();
    if (version >= ClusterVersion.OLDEST && version < FIRST_WITHOUT_NAMES) {
      texts.addAll(NAMES);
    }
    if (version > ClusterVersion.OLDEST) {
      texts.add(PREFIX + version);
    }
    return texts;
  }

  static int decode(Collection<String> texts) {
    for (String text : texts) {
      if (text.matches(PREFIX + "[0-9]{3,6}")) {
        return Integer.parseInt(text.substring(PREFIX.length()));
      }
    }
    return texts.containsAll(NAMES) ? ClusterVersion.OLDEST : ClusterVersion.UNSUPPORTED;
  }
}
