package io.quorate.migrate.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a migration that was killed skips rows, or begins again. */
class CheckpointTest {
  private static final String TABLE = "shop.\"Orders = ä: 1\"";
  private static final long START = Long.MIN_VALUE;

  private Path file;
  private Checkpoint checkpoint;

  @BeforeEach
  void begin(@TempDir Path directory) throws IOException {
    file = directory.resolve("checkpoint");
    checkpoint = Checkpoint.read(file);
    checkpoint.begin(List.of(TABLE));
  }

  @Test
  void theTablesAreOnDiskBeforeTheFirstRow() throws IOException {
    Checkpoint read = Checkpoint.read(file);
    assertThat(read.hasBegun(TABLE)).isTrue();
    assertThat(read.hasBegun("shop.other")).isFalse();
    assertThat(read.pass()).isEqualTo(1);
    assertThat(read.isWithinPass()).isFalse();
  }

  @Test
  void eachRangeContinuesAtItsSavedToken() throws IOException {
    checkpoint.advance(TABLE, 3, -812);
    checkpoint.save();
    checkpoint.advance(TABLE, 3, 5);

    Checkpoint read = Checkpoint.read(file);
    assertThat(read.isWithinPass()).isTrue();
    assertThat(read.position(TABLE, 3, START)).isEqualTo(-812);
    assertThat(read.position(TABLE, 4, START)).isEqualTo(START);
    assertThat(read.position("shop.other", 3, START)).isEqualTo(START);
  }

  @Test
  void theNextPassBeginsAtTheFirstToken() throws IOException {
    checkpoint.advance(TABLE, 0, 7);
    checkpoint.endPass();

    Checkpoint read = Checkpoint.read(file);
    assertThat(read.pass()).isEqualTo(2);
    assertThat(read.position(TABLE, 0, START)).isEqualTo(START);
    assertThat(read.hasBegun(TABLE)).isTrue();
  }

  @Test
  void aFailedWriteLeavesTheLastState() throws IOException {
    Files.createDirectory(file.resolveSibling("checkpoint.new"));
    assertThatThrownBy(checkpoint::endPass).isInstanceOf(IOException.class);
    assertThat(Checkpoint.read(file).pass()).isEqualTo(1);
    assertThat(Checkpoint.read(file).hasBegun(TABLE)).isTrue();
  }

  @Test
  void aDamagedFileIsRefused() throws IOException {
    Files.writeString(file, "at.0.shop.orders=12x");
    assertThatThrownBy(() -> Checkpoint.read(file))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("is damaged: delete it");
  }
}
