package io.quorate.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.simulated.Seeds;
import io.quorate.simulation.model.PartitionModel.Cell;
import io.quorate.simulation.model.PartitionModel.Slot;
import io.quorate.simulation.model.RandomSchema.Column;
import java.util.List;
import org.junit.jupiter.api.Test;

/** If this breaks, a write that has timed out hides the loss of values that it does not touch. */
class ModelReadTest {
  @Test
  void anUnknownWriteExcusesOnlyItsColumns() {
    RandomSchema table = new RandomSchema("t", Seeds.random(1)::nextLong);
    PartitionModel model = new PartitionModel(table, 1);
    model.unknown.add(new Slot(0, table.columns.get(1)));
    assertThat(model.knowsRows()).isFalse();

    Column known = table.columns.getFirst();
    model.put(new Slot(0, known), new Cell(0, known.type(), 1, 1, 0));
    assertThat(model.knowsRows()).isTrue();
    ModelRead read = ModelRead.whole(model);
    assertThat(read.cql()).contains("v0").doesNotContain("v1");
    assertThat(read.mistake(List.of())).contains("0 rows");
  }
}
