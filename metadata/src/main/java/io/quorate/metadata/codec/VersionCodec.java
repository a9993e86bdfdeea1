package io.quorate.metadata.codec;

import io.quorate.metadata.settings.ClusterVersion;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The encoding of the number of a {@link ClusterVersion}, as a set of texts. The releases up to
 * 0.4.0 have the names of their features in this place, and get the numbers 100 to 400. Release
 * 0.5.0 has these names and its number. Later releases have only their number.
 */
final class VersionCodec {
  private static final String PREFIX = "version-";
  private static final int FIRST_WITH_NUMBER = 401;
  private static final int FIRST_WITHOUT_NAMES = 600;

  /** The features that the releases 0.1.0 to 0.4.0 have added. */
  private static final List<List<String>> NAMES =
      Stream.of(
              "materialized-views replica-scans transactions vector-search",
              "annotations change-feed constraints regions restores strong-compression",
              """
              auto-snapshots backup-cuts backup-retention counter-terms grace-periods
              metadata-limits named-streams past-rings replication-checks superseded-logs workloads
              """,
              """
              absent-newcomers backdated-tables clock-rewinds counter-leaders distinct-lists
              feed-series former-replicas host-ids init-scripts java-patterns partial-schedules
              paused-schedules peer-catch-up safe-undo serial-reasons unlimited-lifetimes
              """)
          .map(names -> List.of(names.split("\\s+")))
          .toList();

  private VersionCodec() {}

  static Codec<Integer> of(Layouts all) {
    Codec<Integer> texts =
        new ListCodec<>(all.of(String.class))
            .standingFor(VersionCodec::encode, VersionCodec::decode);
    return Codec.of(texts::write, texts::read);
  }

  private static List<String> encode(int version) {
    Set<String> texts = new TreeSet<>();
    if (version < FIRST_WITHOUT_NAMES) {
      NAMES.stream().limit(version / 100).forEach(texts::addAll);
    }
    if (version >= FIRST_WITH_NUMBER) {
      texts.add(PREFIX + version);
    }
    return List.copyOf(texts);
  }

  private static int decode(List<String> texts) {
    for (String text : texts) {
      if (text.startsWith(PREFIX) && text.matches(PREFIX + "[0-9]{3,6}")) {
        return Integer.parseInt(text.substring(PREFIX.length()));
      }
    }
    return 100 * (int) NAMES.stream().takeWhile(Set.copyOf(texts)::containsAll).count();
  }
}
