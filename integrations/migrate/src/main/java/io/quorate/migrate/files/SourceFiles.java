package io.quorate.migrate.files;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The SSTables of one table, from all nodes. Names have no quotes.
 *
 * @param files each once, also if several directories have it
 * @param schemas the {@code schema.cql} of each snapshot
 * @param hasOnlyBackups whether all files are incremental backups, which lack the older rows
 */
public record SourceFiles(
    String keyspace,
    String table,
    List<CassandraFile> files,
    List<Path> schemas,
    boolean hasOnlyBackups) {

  /** Returns a text that is equal for equal sets of files. */
  public static String identity(List<CassandraFile> files) {
    return CassandraFile.hash(
        files.stream()
            .map(CassandraFile::identity)
            .sorted()
            .collect(Collectors.joining())
            .getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public String toString() {
    return keyspace + "." + table;
  }
}
