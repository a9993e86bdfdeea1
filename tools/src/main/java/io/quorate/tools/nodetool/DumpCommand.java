package io.quorate.tools.nodetool;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.TableAnswers;
import io.quorate.admin.api.TableAnswers.TableDefinition;
import io.quorate.environment.Environment;
import io.quorate.environment.FileSystem;
import io.quorate.environment.encrypted.EncryptedFiles;
import io.quorate.environment.encrypted.KeySource;
import io.quorate.environment.real.RealEnvironment;
import io.quorate.metadata.codec.MetadataCodec;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.Murmur3;
import io.quorate.protocol.types.InvalidValueException;
import io.quorate.sstable.OfflineScan;
import io.quorate.sstable.row.MalformedException;
import io.quorate.sstable.table.CompressionSettings;
import io.quorate.tools.cli.CommandFailed;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code nodetool sstabledump}. This process reads the file, so a dump puts no load on the node,
 * and goes on when compaction deletes the file. The node only gives the definition of the table.
 */
@Command(
    name = "sstabledump",
    description = {
      "Prints an SSTable as JSON lines.",
      "Reads the file on this machine, and asks the node for the table's columns."
    })
final class DumpCommand extends NodeToolCommand {
  private static final Pattern TABLE_ID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  @Parameters(paramLabel = "FILE", description = "an SSTable, as getsstables names it")
  private Path file = Path.of("");

  @Option(
      names = "--table",
      paramLabel = "KEYSPACE.TABLE",
      description = "the table, if the file is outside its table directory")
  private @Nullable String tableName;

  @Option(names = "--raw", description = "work offline: print column IDs and raw bytes")
  private boolean isRaw;

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "encryption_key_file of the node")
  private @Nullable Path keyFile;

  @Option(
      names = "--key-command",
      paramLabel = "COMMAND",
      description = "encryption_key_command of the node")
  private @Nullable String keyCommand;

  @Override
  public Integer call() {
    if (!Files.isRegularFile(file)) {
      throw new CommandFailed("there is no file " + file + " on this machine");
    }
    loadZstandard();
    PrintWriter out = out();
    SSTableJson json = new SSTableJson(isRaw ? null : table());
    try (RealEnvironment real = new RealEnvironment(1, failure -> {})) {
      OfflineScan.read(
          files(real.environment()), file, Murmur3::token, entries -> json.print(entries, out));
    } catch (IOException | MalformedException e) {
      throw new CommandFailed("cannot dump " + file + ": " + e.getMessage(), e);
    } catch (InvalidValueException e) {
      throw new CommandFailed(
          file + " does not fit the columns of the table, so try --raw: " + e.getMessage(), e);
    }
    if (out.checkError()) {
      throw new CommandFailed(
          "the dump is not complete: its output was closed, or the disk is full");
    }
    return 0;
  }

  /**
   * Hardened machines let no program run from the temporary directory, so the home directory is
   * tried too. The directory of the file is not: another user could replace the library there.
   */
  private void loadZstandard() {
    if (CompressionSettings.loadZstandard() == null) {
      return;
    }
    System.setProperty("ZstdTempFolder", System.getProperty("user.home"));
    String failure = CompressionSettings.loadZstandard();
    if (failure != null) {
      err()
          .println(
              "warning: cannot load Zstandard: "
                  + failure
                  + ". If the dump fails, name a directory from which programs may run: QUORATE_JAVA_OPTS=-Djava.io.tmpdir=DIRECTORY");
    }
  }

  private TableMetadata table() {
    AdminRoute<TableDefinition> request =
        NodeTool.forTables(TableAnswers.DEFINITION, tableName, null);
    if (tableName == null) {
      Matcher id =
          TABLE_ID.matcher(
              String.valueOf(file.toAbsolutePath().normalize().getParent())
                  .replaceFirst(".*/", ""));
      if (!id.find()) {
        throw new CommandFailed(
            "the directory of " + file + " names no table: give --table or --raw");
      }
      request = request.with("id", id.group());
    }
    TableDefinition answer = node().send(request);
    return MetadataCodec.decodeSchema(Base64.getDecoder().decode(answer.schema())).stream()
        .flatMap(keyspace -> keyspace.tables().values().stream())
        .findFirst()
        .orElseThrow();
  }

  private FileSystem files(Environment environment) throws IOException {
    if (!EncryptedFiles.isEncrypted(environment.files(), file)) {
      return environment.files();
    }
    if ((keyFile == null) == (keyCommand == null)) {
      throw new CommandFailed(file + " is encrypted: give either --key-file or --key-command");
    }
    KeySource keys =
        keyFile != null
            ? new KeySource.InFile(keyFile)
            : new KeySource.FromCommand(Objects.requireNonNull(keyCommand), Path.of(""));
    return new EncryptedFiles(environment.files(), environment.random(), keys.load(environment));
  }
}
