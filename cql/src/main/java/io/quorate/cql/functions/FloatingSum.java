package io.quorate.cql.functions;

/**
 * The sum and the average of floating-point numbers. Uses Kahan's summation, as Cassandra does, so
 * that small numbers are not lost beside large ones. Not thread-safe.
 */
final class FloatingSum {
  /** Scales numbers so that the sum of any count of them is finite. */
  private static final double SCALE = 0x1p-64;

  private double sum;
  private double error;
  private double scaledSum;

  void add(double value) {
    double corrected = value - error;
    double next = sum + corrected;
    error = Double.isFinite(next) ? (next - sum) - corrected : 0;
    sum = next;
    scaledSum += value * SCALE;
  }

  double sum() {
    return sum;
  }

  /** Returns the average, which is finite if all numbers are. */
  double average(long count) {
    return Double.isFinite(sum) ? sum / count : scaledSum / count / SCALE;
  }
}
