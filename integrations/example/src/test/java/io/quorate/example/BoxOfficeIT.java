package io.quorate.example;

import static io.quorate.protocol.ConsistencyLevel.ALL;
import static io.quorate.protocol.ConsistencyLevel.ONE;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.ServerException;
import io.quorate.client.Statement;
import io.quorate.example.BoxOffice.Booking;
import io.quorate.example.BoxOffice.Review;
import io.quorate.example.BoxOffice.Status;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.testing.EmbeddedCluster;
import io.quorate.testing.QuorateCluster;
import io.quorate.testing.TestKeyspace;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Why each operation has its consistency level. In every test, node 3 is cut off from nodes 1 and
 * 2. A test first runs the application, and then tries the alternative.
 */
@QuorateCluster(nodes = 3, schema = "schema.cql")
@Tag("ci")
class BoxOfficeIT {
  private TestKeyspace keyspace;
  private BoxOffice majority;
  private BoxOffice minority;

  @BeforeEach
  void partition(EmbeddedCluster cluster, TestKeyspace keyspace) {
    this.keyspace = keyspace;
    execute(1, ALL, "INSERT INTO shows (show, status) VALUES ('Hamlet', 'ON_SALE')");
    majority = new BoxOffice(keyspace.session(1));
    minority = new BoxOffice(keyspace.session(3));
    cluster.isolate(3);
  }

  @Test
  void oneAcceptsReviewsOnBothSidesAndLosesNone(EmbeddedCluster cluster) {
    Review first = majority.review("Hamlet", 5, Optional.of("Superb"));
    Review second = minority.review("Hamlet", 2, Optional.empty());
    assertThat(minority.latestReviews("Hamlet")).containsExactly(second);

    // QUORUM would have turned the second reviewer away.
    assertUnavailable(() ->
        execute(3, QUORUM, "INSERT INTO reviews (show, id, stars) VALUES ('Hamlet', now(), 2)"));

    cluster.heal();
    assertThat(execute(1, ALL, "SELECT * FROM reviews WHERE show = 'Hamlet'"))
        .extracting(row -> row.as(Review.class))
        .containsExactly(second, first);
  }

  @Test
  void quorumNeverSellsACancelledShow(EmbeddedCluster cluster) {
    majority.announce("Hamlet", Status.CANCELLED);
    assertThat(majority.book("Hamlet", "A1", "anna")).isEqualTo(Booking.NOT_ON_SALE);
    assertUnavailable(() -> minority.isOnSale("Hamlet"));
    assertUnavailable(() -> minority.announce("Hamlet", Status.CANCELLED));

    // ONE would have answered, but wrongly.
    Row stale = execute(3, ONE, "SELECT status FROM shows WHERE show = 'Hamlet'").first();
    assertThat(stale.get("status", Status.class)).isEqualTo(Status.ON_SALE);

    cluster.heal();
    assertThat(minority.isOnSale("Hamlet")).isFalse();
  }

  @Test
  void ifSellsASeatOnlyOnce(EmbeddedCluster cluster) {
    assertThat(majority.book("Hamlet", "A1", "anna")).isEqualTo(Booking.CONFIRMED);
    assertThat(majority.book("Hamlet", "A1", "ben")).isEqualTo(Booking.SEAT_TAKEN);
    assertUnavailable(() -> minority.book("Hamlet", "A1", "cleo"));

    // QUORUM alone would sell a seat twice: both customers can check before either one writes.
    String seat = " WHERE show = 'Hamlet' AND seat = 'B2'";
    assertThat(execute(1, QUORUM, "SELECT * FROM seats" + seat)).isEmpty();
    assertThat(execute(2, QUORUM, "SELECT * FROM seats" + seat)).isEmpty();
    execute(1, QUORUM, "UPDATE seats SET customer = 'anna'" + seat);
    execute(2, QUORUM, "UPDATE seats SET customer = 'ben'" + seat);
    Row overwritten = execute(1, QUORUM, "SELECT * FROM seats" + seat).first();
    assertThat(overwritten.getString("customer")).isEqualTo("ben");

    cluster.heal();
    assertThat(minority.book("Hamlet", "A1", "cleo")).isEqualTo(Booking.SEAT_TAKEN);
    assertThat(minority.book("Hamlet", "A1", "anna")).as("a retry").isEqualTo(Booking.CONFIRMED);
  }

  @Test
  void ifPicksOneWinnerInARace() {
    ExecutorService threads = Executors.newCachedThreadPool();
    List<CompletableFuture<Booking>> bookings =
        Stream.of("anna", "ben", "cleo", "dora")
            .map(name ->
                CompletableFuture.supplyAsync(() -> majority.book("Hamlet", "A1", name), threads))
            .toList();
    threads.shutdown();
    assertThat(bookings).map(CompletableFuture::join).containsOnlyOnce(Booking.CONFIRMED);
  }

  private ResultPage execute(int node, ConsistencyLevel level, String cql) {
    return keyspace.session(node).execute(Statement.of(cql).withConsistency(level));
  }

  private static void assertUnavailable(Runnable request) {
    assertThatThrownBy(request::run)
        .isInstanceOfSatisfying(
            ServerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
  }
}
