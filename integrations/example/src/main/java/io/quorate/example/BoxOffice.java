package io.quorate.example;

import static io.quorate.protocol.ConsistencyLevel.ONE;
import static io.quorate.protocol.ConsistencyLevel.QUORUM;

import io.quorate.client.NamedValues;
import io.quorate.client.ResultPage;
import io.quorate.client.Row;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.client.Uuids;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Sells seats and collects reviews. Each operation uses the weakest guarantee that keeps it
 * correct; {@code BoxOfficeIT} shows what another choice would cost. A method throws {@link
 * io.quorate.client.QuorateException} if too few replicas answer. Safe for concurrent use.
 */
public final class BoxOffice {
  /** Stored as text. */
  public enum Status {
    ON_SALE,
    CANCELLED
  }

  /** The result of {@link #book}. */
  public enum Booking {
    CONFIRMED,
    SEAT_TAKEN,
    NOT_ON_SALE
  }

  /** A row of the table {@code reviews}. */
  public record Review(String show, UUID id, int stars, Optional<String> comment) {}

  private final Session session;

  /** The session's keyspace must have the tables of {@code schema.cql}. */
  public BoxOffice(Session session) {
    this.session = session;
  }

  /** ONE: new rows cannot conflict, so both sides of a partition may accept them. */
  public Review review(String show, int stars, Optional<String> comment) {
    Review review = new Review(show, Uuids.timeBased(), stars, comment);
    String insert = "INSERT INTO reviews (show, id, stars, comment) VALUES (?, ?, ?, ?)";
    session.execute(Statement.of(insert, NamedValues.of(review)).withConsistency(ONE).idempotent());
    return review;
  }

  /** ONE: a list that misses the newest review is better than an error page. */
  public List<Review> latestReviews(String show) {
    Statement select = Statement.of("SELECT * FROM reviews WHERE show = ? LIMIT 20", show);
    return session.execute(select.withConsistency(ONE)).stream()
        .map(row -> row.as(Review.class))
        .toList();
  }

  /** QUORUM: every later read must see it. It does not depend on the old value, so needs no IF. */
  public void announce(String show, Status status) {
    Statement update = Statement.of("UPDATE shows SET status = ? WHERE show = ?", status, show);
    session.execute(update.withConsistency(QUORUM).idempotent());
  }

  /** QUORUM: an error is better than selling tickets for a cancelled show. */
  public boolean isOnSale(String show) {
    Statement select = Statement.of("SELECT status FROM shows WHERE show = ?", show);
    Row row = session.execute(select.withConsistency(QUORUM)).first();
    return row != null && row.get("status", Status.class) == Status.ON_SALE;
  }

  /**
   * IF: checking that the seat is free and taking it must be one step. After a timeout, call this
   * again to learn the outcome. A booking that overlaps a cancellation may still be confirmed, like
   * one just before it.
   */
  public Booking book(String show, String seat, String customer) {
    if (!isOnSale(show)) {
      return Booking.NOT_ON_SALE;
    }
    String insert = "INSERT INTO seats (show, seat, customer) VALUES (?, ?, ?) IF NOT EXISTS";
    ResultPage result =
        session.execute(Statement.of(insert, show, seat, customer).withConsistency(QUORUM));
    return result.wasApplied() || customer.equals(result.rows().get(0).getString("customer"))
        ? Booking.CONFIRMED
        : Booking.SEAT_TAKEN;
  }
}
