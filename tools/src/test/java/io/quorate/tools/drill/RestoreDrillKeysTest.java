package io.quorate.tools.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tools.cluster.InstalledNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** If this breaks, the scheduled drill of a server cannot read the backups of its node. */
class RestoreDrillKeysTest {
  private static final String BUCKET =
      "data_directory: data\nbackup_s3_url: s3://bucket/shop\nbackup_s3_credentials_file: /s3\n";

  @TempDir Path directory;

  /** Returns the options that name keys, on a server with the given configuration. */
  private Map<String, String> keys(String yaml, String... words) throws IOException {
    Path file = Files.writeString(directory.resolve("quorate.yaml"), BUCKET + yaml);
    RestoreDrillCommand drill = new RestoreDrillCommand();
    CommandLine line = new CommandLine(drill);
    line.parseArgs(words);
    drill.useKeysOf(InstalledNode.read(file).config());
    Map<String, String> keys = new TreeMap<>();
    for (String name : new String[] {"--key-file", "--key-command", "--s3-credentials-file"}) {
      Object value = line.getCommandSpec().findOption(name).getValue();
      if (value != null) {
        keys.put(name, value.toString());
      }
    }
    return keys;
  }

  @Test
  void theDrillUsesTheKeysOfTheNode() throws IOException {
    assertThat(keys("encryption_key_file: /keys"))
        .isEqualTo(Map.of("--key-file", "/keys", "--s3-credentials-file", "/s3"));
    assertThat(keys("encryption_key_command: vault"))
        .isEqualTo(Map.of("--key-command", "vault", "--s3-credentials-file", "/s3"));
  }

  @Test
  void optionsComeBeforeTheKeysOfTheNode() throws IOException {
    assertThat(
            keys("encryption_key_file: /keys", "--key-command=own", "--s3-credentials-file=/own"))
        .isEqualTo(Map.of("--key-command", "own", "--s3-credentials-file", "/own"));
  }
}
