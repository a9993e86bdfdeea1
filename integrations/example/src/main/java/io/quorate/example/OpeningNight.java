package io.quorate.example;

import io.quorate.client.QuorateException;
import io.quorate.client.Session;
import java.util.Optional;

/** Runs the box office once: {@code OpeningNight HOST[:PORT] KEYSPACE}. */
public final class OpeningNight {
  private OpeningNight() {}

  public static void main(String[] arguments) {
    if (arguments.length != 2) {
      System.err.println("usage: OpeningNight HOST[:PORT] KEYSPACE");
      System.exit(2);
    }
    try (Session session =
        Session.builder().contactPoint(arguments[0]).keyspace(arguments[1]).build()) {
      BoxOffice office = new BoxOffice(session);
      office.announce("Hamlet", BoxOffice.Status.ON_SALE);
      System.out.println("Anna books A1: " + office.book("Hamlet", "A1", "anna"));
      System.out.println("Ben books A1: " + office.book("Hamlet", "A1", "ben"));
      office.review("Hamlet", 5, Optional.of("A great view"));
      office.latestReviews("Hamlet").forEach(System.out::println);
    } catch (QuorateException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }
}
