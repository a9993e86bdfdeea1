package io.quorate.migrate.files;

import io.quorate.migrate.schema.ChosenTables;
import io.quorate.migrate.schema.ClusterSchema;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds SSTables below directories. The last parts of a path say what a directory holds:
 *
 * <pre>
 *   KEYSPACE/TABLE-ID                 the live files of a node. Copies may lack "-ID"
 *   KEYSPACE/TABLE-ID/snapshots/TAG   a snapshot
 *   KEYSPACE/TABLE-ID/backups         incremental backups
 *   .../.INDEX                        a secondary index, which is skipped
 * </pre>
 *
 * <p>Snapshots and backups may be old, and have rows whose tombstones are gone. So they are read
 * only if they are asked for, or if there is nothing else. Used by one thread.
 *
 * @param snapshot the tag of the snapshots to read
 */
public record FileSearch(@Nullable String snapshot, boolean wantsBackups, ChosenTables only) {
  private static final Pattern TABLE_AND_ID = Pattern.compile("(\\w+)-([0-9a-f]{32})");
  private static final Pattern PART =
      Pattern.compile("(.*-)(Data|Index|Partitions|Statistics)\\.db");
  private static final Pattern IN_MANIFEST = Pattern.compile("\"([^\"/.]+-Data\\.db)\"");
  private static final Pattern CREATE_TABLE =
      Pattern.compile(
          "CREATE (?:TABLE|MATERIALIZED VIEW) (?:IF NOT EXISTS )?\"?(\\w+)\"?\\.\"?(\\w+)");
  private static final String SCHEMA = "schema.cql";
  private static final String MANIFEST = "manifest.json";

  private enum Kind {
    LIVE,
    SNAPSHOT,
    BACKUPS
  }

  /**
   * A directory with files of a table.
   *
   * @param id empty if the path does not show it
   */
  private record Place(Path directory, Kind kind, String keyspace, String table, String id) {
    String fullName() {
      return keyspace + "." + table;
    }

    String tag() {
      return name(directory);
    }
  }

  /** Returns the tables below the directories, except those of the system. */
  public List<SourceFiles> find(List<Path> roots) throws IOException {
    Map<String, List<Place>> tables = new TreeMap<>();

    for (Path root : roots) {
      for (Place place : choose(root, places(root))) {
        if (only.has(place.keyspace(), place.table())) {
          tables.computeIfAbsent(place.fullName(), _ -> new ArrayList<>()).add(place);
        }
      }
    }
    List<SourceFiles> found = new ArrayList<>();
    for (List<Place> places : tables.values()) {
      found.add(table(places));
    }
    return found;
  }

  /** Refuses a chosen name without files. It may be misspelled, unless a live source has it. */
  public static void requireFiles(ChosenTables only, List<SourceFiles> found) {
    Set<String> unmatched = new TreeSet<>(only.names());
    found.forEach(table -> unmatched.removeAll(Set.of(table.keyspace(), table.toString())));
    if (!unmatched.isEmpty()) {
      throw new BadFiles(
          "--only: there are no files of %s. Names have no quotes, and their case counts"
              .formatted(String.join(", ", unmatched)));
    }
  }

  private static List<Place> places(Path root) throws IOException {
    if (!Files.isDirectory(root)) {
      throw new BadFiles(root + " is not a directory");
    }
    List<Path> directories;
    try (Stream<Path> all =
        Files.walk(root.toAbsolutePath().normalize(), FileVisitOption.FOLLOW_LINKS)) {
      directories =
          all.filter(file -> PART.matcher(name(file)).matches() || name(file).equals(MANIFEST))
              .map(FileSearch::parent)
              .filter(directory -> !name(directory).startsWith("."))
              .distinct()
              .sorted()
              .toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    List<Place> places = new ArrayList<>();
    for (Path directory : directories) {
      places.add(place(directory));
    }
    places.removeIf(place -> ClusterSchema.isSystem(place.keyspace()));
    return places;
  }

  private static Place place(Path directory) throws IOException {
    Kind kind =
        isSnapshot(directory)
            ? Kind.SNAPSHOT
            : name(directory).equals("backups") ? Kind.BACKUPS : Kind.LIVE;
    Path table =
        switch (kind) {
          case LIVE -> directory;
          case SNAPSHOT -> parent(parent(directory));
          case BACKUPS -> parent(directory);
        };
    Matcher named = TABLE_AND_ID.matcher(name(table));
    String id = named.matches() ? named.group(2) : "";
    // A copy of a snapshot may have any path.
    Matcher created = CREATE_TABLE.matcher(text(directory.resolve(SCHEMA)));
    return created.find()
        ? new Place(directory, kind, created.group(1), created.group(2), id)
        : new Place(
            directory, kind, name(parent(table)), id.isEmpty() ? name(table) : named.group(1), id);
  }

  /** A keyspace may be named "snapshots", too. */
  private static boolean isSnapshot(Path directory) {
    return name(parent(directory)).equals("snapshots")
        && (!hasTableId(directory) || hasTableId(parent(parent(directory))));
  }

  private static boolean hasTableId(Path directory) {
    return TABLE_AND_ID.matcher(name(directory)).matches();
  }

  /** Chooses among the live files, the snapshots and the backups below one directory. */
  private List<Place> choose(Path root, List<Place> places) {
    List<Place> snapshots = ofKind(places, Kind.SNAPSHOT);
    Set<String> tags = new TreeSet<>(snapshots.stream().map(Place::tag).toList());
    List<Place> chosen = new ArrayList<>(snapshot == null ? ofKind(places, Kind.LIVE) : List.of());
    if (chosen.isEmpty()) {
      if (snapshot == null && tags.size() > 1) {
        throw new BadFiles(
            "%s has the snapshots %s: choose one with --snapshot".formatted(root, tags));
      }
      snapshots.stream()
          .filter(place -> snapshot == null || place.tag().equals(snapshot))
          .forEach(chosen::add);
    }
    List<Place> backups = ofKind(places, Kind.BACKUPS);
    if (chosen.isEmpty() && (backups.isEmpty() || backups.size() < places.size())) {
      throw new BadFiles(
          places.isEmpty()
              ? root + " has no SSTables of Cassandra"
              : "%s has no snapshot %s, only %s".formatted(root, snapshot, tags));
    }
    if (wantsBackups || chosen.isEmpty()) {
      chosen.addAll(backups);
    }
    return chosen;
  }

  private static List<Place> ofKind(List<Place> places, Kind kind) {
    return places.stream().filter(place -> place.kind() == kind).toList();
  }

  private static SourceFiles table(List<Place> places) throws IOException {
    Place first = places.stream().max(Comparator.comparing(Place::id)).orElseThrow();
    Map<String, CassandraFile> files = new LinkedHashMap<>();
    // The names of the data files, by the manifest of their directory.
    Map<String, Set<String>> names = new HashMap<>();
    for (Place place : places) {
      if (!place.id().isEmpty() && !place.id().equals(first.id())) {
        throw new BadFiles(
            "%s and %s belong to two tables with the same name. Leave out the one that was dropped"
                .formatted(first.directory(), place.directory()));
      }
      Set<String> ofNode = names.computeIfAbsent(manifest(place), _ -> new HashSet<>());
      for (Path data : dataFiles(place.directory())) {
        CassandraFile file = CassandraFile.at(data);
        files.putIfAbsent(file.identity(), file);
        ofNode.add(name(data));
      }
    }
    for (Place place : places) {
      requireListedFiles(place, names);
    }
    return new SourceFiles(
        first.keyspace(),
        first.table(),
        List.copyOf(files.values()),
        places.stream()
            .map(each -> each.directory().resolve(SCHEMA))
            .filter(Files::exists)
            .toList(),
        ofKind(places, Kind.BACKUPS).size() == places.size());
  }

  /**
   * Returns the data file of each SSTable that has a part in a directory, even if it is missing.
   */
  private static List<Path> dataFiles(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> PART.matcher(name(file)))
          .filter(Matcher::matches)
          .map(part -> directory.resolve(part.group(1) + CassandraFile.DATA))
          .distinct()
          .sorted()
          .toList();
    }
  }

  /**
   * A manifest lists the files in all data directories of its node. The other directories of that
   * node have the same manifest, or none. Other nodes have other files with the same names.
   */
  private static void requireListedFiles(Place place, Map<String, Set<String>> names)
      throws IOException {
    Path directory = place.directory();
    String manifest = manifest(place);
    for (Matcher listed = IN_MANIFEST.matcher(manifest); listed.find(); ) {
      if (!names.getOrDefault(manifest, Set.of()).contains(listed.group(1))
          && !names.getOrDefault("", Set.of()).contains(listed.group(1))
          && (manifest.contains("/") || !isInIndex(directory, listed.group(1)))) {
        throw new BadFiles(
            "%s is missing, although %s lists it. Copy all files of a snapshot, from all data directories of its node"
                .formatted(directory.resolve(listed.group(1)), MANIFEST));
      }
    }
  }

  /** Early releases of 3.11 list the files of an index without their directory. */
  private static boolean isInIndex(Path directory, String file) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.anyMatch(index -> Files.exists(index.resolve(file)));
    }
  }

  private static String manifest(Place place) throws IOException {
    return text(place.directory().resolve(MANIFEST));
  }

  private static String text(Path file) throws IOException {
    return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
  }

  private static String name(Path path) {
    return Objects.toString(path.getFileName(), "");
  }

  private static Path parent(Path path) {
    return Objects.requireNonNullElse(path.getParent(), path);
  }
}
