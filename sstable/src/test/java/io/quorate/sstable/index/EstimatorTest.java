package io.quorate.sstable.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If this breaks, a vector search misses near rows, or reads many more rows than it needs. */
class EstimatorTest {
  private static final int POINTS = 2_000;

  private final Random random = new Random(1);

  /**
   * @param mostError limit for the error of an estimate, relative to the spread of the true values
   */
  @ParameterizedTest
  @CsvSource({"128, false, 0.45", "128, true, 0.45", "192, false, 0.85", "384, true, 0.85"})
  void estimatesAreCloseAndKnowTheirError(int width, boolean isProduct, double mostError) {
    float[] centroid = near(new float[width]);
    CodeList.Builder builder = new CodeList.Builder(centroid);
    List<float[]> points = new ArrayList<>();
    for (int i = 0; i < POINTS; i++) {
      points.add(near(centroid));
      builder.add(points.getLast(), new byte[0], 0, 0);
    }
    CodeList list = CodeList.read(builder.encode().bytes());
    Estimator estimator = new Estimator(near(centroid), isProduct);
    float[] estimates = estimator.estimate(list, 0).clone();
    float[] bounds = estimator.estimate(list, 2).clone();

    double mean = points.stream().mapToDouble(estimator::exact).average().orElseThrow();
    double spread = 0;
    double error = 0;
    int aboveBound = 0;
    for (int i = 0; i < POINTS; i++) {
      float exact = estimator.exact(points.get(i));
      spread += Math.pow(exact - mean, 2);
      error += Math.pow(exact - estimates[i], 2);
      aboveBound += exact > bounds[i] ? 1 : 0;
    }
    assertThat(Math.sqrt(error / spread)).isLessThan(mostError);
    assertThat(100.0 * aboveBound / POINTS).as("2.3 % beyond two errors").isBetween(1.0, 4.0);
  }

  private float[] near(float[] centroid) {
    float[] point = centroid.clone();
    for (int i = 0; i < point.length; i++) {
      point[i] += (float) random.nextGaussian();
    }
    return point;
  }
}
