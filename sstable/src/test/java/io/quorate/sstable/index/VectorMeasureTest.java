package io.quorate.sstable.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a very short or very long vector is in the wrong place of a search. */
class VectorMeasureTest {
  @ParameterizedTest
  @CsvSource({"1, 1", "1e-25, 1", "1e-22, 1e10", "1e-12, 1e-12", "1e10, 1e10", "1e17, 1e-30"})
  void theRankByCosineDoesNotDependOnTheLengths(float ofRow, float ofQuery) {
    float[] query = {0.6f * ofQuery, 0.8f * ofQuery};
    assertThat(VectorMeasure.COSINE.rank(new float[] {ofRow, 0}, query))
        .isCloseTo(0.8f, within(1e-6f));
  }
}
