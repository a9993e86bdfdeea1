package io.quorate.backup;

import io.quorate.environment.CorruptFileException;
import io.quorate.environment.ObjectStore;
import io.quorate.environment.steps.IrreversibleStep;
import io.quorate.sstable.commitlog.ArchivePart;
import io.quorate.sstable.commitlog.ArchivePart.Content;
import io.quorate.sstable.commitlog.CommitLogArchive.Doubt;
import io.quorate.sstable.snapshot.Exports;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The archived commit logs of all nodes. The name of each {@link ArchivePart} has its span of time,
 * in microseconds, so a listing shows the gaps:
 *
 * <pre>
 * &lt;host id&gt;/log/&lt;day of until, UTC&gt;/&lt;from&gt;-&lt;until&gt;.nothing | .writes | .changes
 * </pre>
 *
 * <p>An empty object records each large step back of a node's clock:
 *
 * <pre>
 * &lt;host id&gt;/log/steps/&lt;epoch&gt;-&lt;time after the step&gt;
 * </pre>
 *
 * <p>The parts that end after such a step are <i>superseded</i>: either their times or the new time
 * are wrong. They keep their writes, but cover no time. An empty object marks each of them:
 *
 * <pre>
 * &lt;name of the part&gt;.superseded-&lt;epoch of the step&gt;
 * </pre>
 *
 * <p>Another one records each span in which the clock may have been wrong ({@link Doubt}):
 *
 * <pre>
 * &lt;host id&gt;/log/doubts/&lt;from&gt;-&lt;until&gt;
 * </pre>
 *
 * <p>Spans overlap if a node has repeated an upload. The methods block. Safe for concurrent use.
 */
public record ArchivedLogs(Exports folder) {
  /** The changes behind the epoch of a backup may have been logged this long before it began. */
  public static final long MARGIN_MICROS = TimeUnit.MINUTES.toMicros(10);

  private static final String STEPS = "steps";
  private static final String DOUBTS = "doubts";
  private static final Pattern NAME =
      Pattern.compile(".*/([0-9]{1,18})-([0-9]{1,18})\\.(nothing|writes|changes)");

  private static final String SUPERSEDED = ".superseded-";
  private static final Pattern MARK = Pattern.compile("(.*)\\.superseded-([0-9]{1,18})");
  private static final Pattern TWO_NUMBERS = Pattern.compile(".*/([0-9]{1,18})-([0-9]{1,18})");

  /** An object with the records that a node has logged after one time, and up to another. */
  public record Part(
      UUID host, long fromMicros, long untilMicros, Content content, long storedBytes) {}

  /**
   * The parts of a node that end on one day.
   *
   * @param superseded the marked parts, each with the epoch of its mark
   */
  private record Day(List<Part> current, Map<Part, Long> superseded) {}

  public static Instant instant(long micros) {
    return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
  }

  private static String day(long micros) {
    return LocalDate.ofInstant(instant(micros), ZoneOffset.UTC).toString();
  }

  private String logOf(UUID host) {
    return folder.key(host + "/log");
  }

  private String key(Part part) {
    return logOf(part.host())
        + "/"
        + day(part.untilMicros())
        + "/"
        + part.fromMicros()
        + "-"
        + part.untilMicros()
        + "."
        + part.content().name().toLowerCase(Locale.ROOT);
  }

  /** Returns the current parts of a node that reach into a window of time, in their order. */
  public List<Part> parts(UUID host, long firstMicros, long lastMicros) throws IOException {
    List<Part> parts = new ArrayList<>();
    boolean isBeyond = false;
    for (String day : days(host)) {
      if (!isBeyond && day.compareTo(day(firstMicros)) >= 0) {
        for (Part part : partsOf(host, day).current()) {
          isBeyond |= part.untilMicros() >= lastMicros;
          if (part.untilMicros() >= firstMicros && part.fromMicros() < lastMicros) {
            parts.add(part);
          }
        }
      }
    }
    parts.sort(Comparator.comparingLong(Part::fromMicros));
    return parts;
  }

  /** Returns the parts in a window of time that were superseded at an epoch or later. */
  public List<Part> superseded(UUID host, long sinceEpoch, long firstMicros, long lastMicros)
      throws IOException {
    List<Part> parts = new ArrayList<>();
    if (hasSteppedBack(host, sinceEpoch, Long.MAX_VALUE)) {
      for (String day : days(host)) {
        Map<Part, Long> epochs = partsOf(host, day).superseded();
        epochs.values().removeIf(epoch -> epoch < sinceEpoch);
        parts.addAll(epochs.keySet());
      }
    }
    parts.removeIf(part -> part.untilMicros() < firstMicros || part.fromMicros() >= lastMicros);
    return parts;
  }

  private List<String> days(UUID host) throws IOException {
    return folder.store().children(logOf(host)).stream()
        .filter(name -> !name.equals(STEPS) && !name.equals(DOUBTS))
        .toList();
  }

  private Day partsOf(UUID host, String day) throws IOException {
    List<ObjectStore.Entry> entries = folder.store().list(logOf(host) + "/" + day);
    Map<String, Long> marks = new HashMap<>();
    entries.stream()
        .map(entry -> MARK.matcher(entry.key()))
        .filter(Matcher::matches)
        .forEach(mark -> marks.put(mark.group(1), Long.parseLong(mark.group(2))));
    Day parts = new Day(new ArrayList<>(), new LinkedHashMap<>());
    for (ObjectStore.Entry entry : entries) {
      Matcher name = NAME.matcher(entry.key());
      if (name.matches()) {
        Part part =
            new Part(
                host,
                Long.parseLong(name.group(1)),
                Long.parseLong(name.group(2)),
                Content.valueOf(name.group(3).toUpperCase(Locale.ROOT)),
                entry.storedBytes());
        Long epoch = marks.get(entry.key());
        if (epoch == null) {
          parts.current().add(part);
        } else {
          parts.superseded().put(part, epoch);
        }
      }
    }
    return parts;
  }

  /**
   * Stores a part. A series of empty parts becomes one object, so an idle node leaves few objects.
   *
   * @param previous the part that the node has stored last; null if there is none
   */
  Part store(UUID host, ArchivePart records, @Nullable Part previous) throws IOException {
    boolean isEmpty = records.content() == Content.NOTHING;
    Part extended =
        isEmpty
                && previous != null
                && previous.content() == Content.NOTHING
                && previous.untilMicros() == records.fromMicros()
            ? previous
            : null;
    long fromMicros = extended == null ? records.fromMicros() : extended.fromMicros();
    byte[] bytes = records.encode(fromMicros);
    Part part = new Part(host, fromMicros, records.untilMicros(), records.content(), bytes.length);
    (isEmpty ? folder.store().unencrypted() : folder.store()).put(key(part), bytes);
    if (extended != null && extended.untilMicros() != part.untilMicros()) {
      folder.store().delete(key(extended));
    }
    return part;
  }

  /**
   * Frees the space of the uploads that a node has not finished. Only that node may call this.
   *
   * @param sinceMicros the time up to which its log was archived
   */
  void abortUploads(UUID host, long sinceMicros, long nowMicros) throws IOException {
    // A bucket does not list a folder that has only unfinished uploads, so the names are computed.
    if (day(sinceMicros).equals(day(nowMicros))) {
      for (String name : List.of(STEPS, DOUBTS, day(nowMicros))) {
        folder.store().abortUploads(logOf(host) + "/" + name);
      }
    } else {
      folder.store().abortUploads(logOf(host));
    }
  }

  /**
   * Delivers the entries of a part that were logged in a window of time.
   *
   * @throws CorruptFileException when the object is damaged or missing
   */
  public void read(Part part, long firstMicros, long lastMicros, ArchivePart.Entries entries)
      throws IOException {
    Path origin = Path.of(folder.store().describe(key(part)));
    byte[] object;
    try {
      object = folder.store().get(key(part));
    } catch (NoSuchFileException absent) {
      throw new CorruptFileException(origin, "it was deleted meanwhile");
    }
    ArchivePart.read(object, origin, part.untilMicros(), firstMicros, lastMicros, entries);
  }

  /**
   * Records that the clock of a node has gone back to a time. Supersedes the parts that end after
   * it, because they claim to cover times that may be still to come.
   */
  void stepBack(UUID host, long epoch, long micros) throws IOException {
    folder.store().put(logOf(host) + "/" + STEPS + "/" + epoch + "-" + micros, new byte[0]);
    for (Part part : parts(host, micros + 1, Long.MAX_VALUE)) {
      IrreversibleStep.SUPERSEDED_ARCHIVED_LOGS.reached();
      folder.store().unencrypted().put(key(part) + SUPERSEDED + epoch, new byte[0]);
    }
    // From here on the gap keeps the log from counting. A doubt could last for years.
    for (Doubt doubt : doubts(host)) {
      if (doubt.untilMicros() > micros) {
        if (doubt.fromMicros() < micros) {
          store(host, new Doubt(doubt.fromMicros(), micros));
        }
        folder.store().delete(key(host, doubt));
      }
    }
  }

  void store(UUID host, Doubt doubt) throws IOException {
    folder.store().unencrypted().put(key(host, doubt), new byte[0]);
  }

  private String key(UUID host, Doubt doubt) {
    return "%s/%s/%d-%d"
        .formatted(logOf(host), DOUBTS, Math.max(0, doubt.fromMicros()), doubt.untilMicros());
  }

  /** Returns the spans in which the clock of a node may have been wrong. */
  public List<Doubt> doubts(UUID host) throws IOException {
    return folder.store().list(logOf(host) + "/" + DOUBTS).stream()
        .map(entry -> TWO_NUMBERS.matcher(entry.key()))
        .filter(Matcher::matches)
        .map(span -> new Doubt(Long.parseLong(span.group(1)), Long.parseLong(span.group(2))))
        .toList();
  }

  /** Returns whether the clock of a node has gone back behind a time, at an epoch or later. */
  public boolean hasSteppedBack(UUID host, long sinceEpoch, long micros) throws IOException {
    return folder.store().list(logOf(host) + "/" + STEPS).stream()
        .map(entry -> TWO_NUMBERS.matcher(entry.key()))
        .filter(Matcher::matches)
        .anyMatch(step ->
            Long.parseLong(step.group(1)) >= sinceEpoch && Long.parseLong(step.group(2)) <= micros);
  }

  /** Deletes the parts of all nodes, also of removed ones, that end before a time. */
  void deleteBefore(long micros) throws IOException {
    for (UUID host : folder.hosts()) {
      for (Doubt doubt : doubts(host)) {
        if (doubt.untilMicros() < micros) {
          folder.store().delete(key(host, doubt));
        }
      }
      for (String day : days(host)) {
        if (day.compareTo(day(micros)) <= 0) {
          for (ObjectStore.Entry entry : folder.store().list(logOf(host) + "/" + day)) {
            Matcher name = NAME.matcher(entry.key());
            // The name of a mark begins with that of its part.
            if (name.lookingAt() && Long.parseLong(name.group(2)) < micros) {
              IrreversibleStep.OLD_ARCHIVED_LOGS.reached();
              folder.store().delete(entry.key());
            }
          }
        }
      }
    }
  }
}
