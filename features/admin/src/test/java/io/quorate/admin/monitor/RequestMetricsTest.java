package io.quorate.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cql.request.RequestKind;
import io.quorate.node.clients.RequestStats;
import io.quorate.node.clients.ShardStats;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** If this breaks, the metrics show wrong latencies or errors. */
class RequestMetricsTest {
  private static final long MICRO = 1_000;

  private final ShardStats first = new ShardStats();
  private final ShardStats second = new ShardStats();

  private String scrape() {
    Scrape scrape = new Scrape();
    new RequestMetrics(List.of(first, second)).addTo(scrape);
    return scrape.text();
  }

  private static void answer(ShardStats shard, long micros) {
    shard
        .requests(RequestKind.READ, ConsistencyLevel.QUORUM)
        .answered(micros * MICRO, Response.VoidResult.INSTANCE);
  }

  @Test
  void everyDurationIsInTheBucketOfItsBounds() {
    RequestStats stats = first.otherRequests();
    stats.answered(0, Response.VoidResult.INSTANCE);
    // Each bucket gets its least and its greatest duration.
    List<Double> bounds = new ArrayList<>();
    for (long power = 64; power <= 1 << 24; power *= 2) {
      for (long micros : power == 1 << 24 ? List.of(power) : List.of(power, power * 3 / 2)) {
        stats.answered(micros * MICRO, Response.VoidResult.INSTANCE);
        stats.answered(micros * MICRO + 1, Response.VoidResult.INSTANCE);
        bounds.add(micros / 1e6);
      }
    }
    stats.answered(TimeUnit.DAYS.toNanos(1), Response.VoidResult.INSTANCE);
    String scraped = scrape();
    String bucket = "quorate_request_duration_seconds_bucket{kind=\"other\",le=\"%s\"} %d\n";
    for (int i = 0; i < bounds.size(); i++) {
      assertThat(scraped).contains(bucket.formatted(bounds.get(i), 2 * (i + 1)));
    }
    assertThat(scraped).contains(bucket.formatted("+Inf", 2 * (bounds.size() + 1)));
  }

  @Test
  void theAnswersOfAllShardsAreOneHistogram() {
    answer(first, 50);
    answer(first, 100);
    answer(second, 100);
    answer(second, TimeUnit.SECONDS.toMicros(60));
    String labels = "{consistency=\"QUORUM\",kind=\"read\"";
    assertThat(scrape())
        .contains("# TYPE quorate_request_duration_seconds histogram\n")
        .contains("quorate_request_duration_seconds_bucket" + labels + ",le=\"6.4E-5\"} 1\n")
        .contains("quorate_request_duration_seconds_bucket" + labels + ",le=\"9.6E-5\"} 1\n")
        .contains("quorate_request_duration_seconds_bucket" + labels + ",le=\"1.28E-4\"} 3\n")
        .contains("quorate_request_duration_seconds_bucket" + labels + ",le=\"16.777216\"} 3\n")
        .contains("quorate_request_duration_seconds_bucket" + labels + ",le=\"+Inf\"} 4\n")
        .contains("quorate_request_duration_seconds_count" + labels + "} 4\n")
        .contains("quorate_request_duration_seconds_sum" + labels + "} 60.00025\n");
  }

  /** There are more than 60 kinds and levels, and each histogram has some forty lines. */
  @Test
  void onlyKindsAndLevelsWithRequestsHaveSeries() {
    assertThat(scrape()).doesNotContain("quorate_request_");
    answer(first, 50);
    assertThat(scrape().lines().filter(line -> line.startsWith("quorate_request_duration")))
        .hasSize(38 + 2);
  }

  @Test
  void errorsAreCountedInGroups() {
    RequestStats writes = first.requests(RequestKind.WRITE, ConsistencyLevel.ONE);
    for (ErrorCode code : ErrorCode.values()) {
      writes.answered(MICRO, new Response.Failure(code, "on purpose"));
    }
    first.otherRequests().answered(0, new Response.Failure(ErrorCode.OVERLOADED, "on purpose"));
    String labels = "quorate_request_errors_total{consistency=\"ONE\",error=";
    assertThat(scrape())
        .contains(labels + "\"timeout\",kind=\"write\"} 3.0\n")
        .contains(labels + "\"unavailable\",kind=\"write\"} 1.0\n")
        .contains(labels + "\"overloaded\",kind=\"write\"} 1.0\n")
        .contains(labels + "\"failure\",kind=\"write\"} 7.0\n")
        .contains(labels + "\"invalid\",kind=\"write\"} 7.0\n")
        .contains(labels + "\"unprepared\",kind=\"write\"} 1.0\n")
        .contains("quorate_request_errors_total{error=\"overloaded\",kind=\"other\"} 1.0\n")
        .contains("quorate_request_errors_total{error=\"timeout\",kind=\"other\"} 0.0\n");
  }

  @Test
  void eachShardHasItsDelays() {
    second.timerRan(TimeUnit.MILLISECONDS.toNanos(1_500));
    second.timerRan(-1);
    assertThat(scrape())
        .contains("quorate_shard_delay_seconds_count{shard=\"0\"} 0\n")
        .contains("quorate_shard_delay_seconds_count{shard=\"1\"} 2\n")
        .contains("quorate_shard_delay_seconds_sum{shard=\"1\"} 1.5\n");
  }
}
