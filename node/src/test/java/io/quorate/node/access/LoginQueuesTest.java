package io.quorate.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.environment.Environment;
import io.quorate.environment.Shard;
import io.quorate.environment.simulated.SimulatedWorld;
import io.quorate.metadata.roles.Login;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.RoleUsage;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * If this breaks, an attacker guesses passwords quickly, or keeps other clients from logging in.
 */
class LoginQueuesTest {
  private static final LoginVerdict WRONG = new LoginVerdict.Refused("wrong");
  private static final LoginVerdict RIGHT =
      new LoginVerdict.Accepted(
          new Login(
              Role.named(new UUID(0, 1), "anna"),
              "",
              InetAddress.getLoopbackAddress(),
              "dc",
              new RoleUsage(0)));

  private final SimulatedWorld world = new SimulatedWorld(1);
  private final Environment environment = world.addHost("10.0.0.1", 1).boot();
  private final Shard shard = environment.shards().get(0);
  private final LoginQueues queues = new LoginQueues(environment.clock(), shard);
  private int checks;

  /** Returns the list that gets the answer. */
  private List<LoginVerdict> attempt(String address, String role, LoginVerdict verdict) {
    List<LoginVerdict> answers = new ArrayList<>();
    shard.execute(() ->
        queues.add(
            InetAddress.ofLiteral(address),
            role,
            answer -> {
              checks++;
              answer.accept(verdict);
            },
            answers::add));
    return answers;
  }

  private void pass(long millis) {
    world.runFor(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  @Test
  void moreConnectionsAndAddressesOfOneNetworkGiveNoMoreGuesses() {
    List<List<LoginVerdict>> answers = new ArrayList<>();
    for (int second = 0; second < 60; second++) {
      for (int connection = 1; connection <= 100; connection++) {
        answers.add(attempt("2001:db8::" + connection, "admin", WRONG));
      }
      pass(1_000);
    }
    assertThat(checks).isBetween(15, 25);
    pass(20_000);
    assertThat(answers).allSatisfy(answer -> assertThat(answer).hasSize(1));
  }

  @Test
  void aGuessThatFindsTheNodeBusyIsNoFaster() {
    for (int guess = 0; guess < 100; guess++) {
      attempt("10.0.0.7", "admin", new LoginVerdict.Busy("the queue is full"));
    }
    pass(1_000);
    assertThat(checks).isEqualTo(4);
  }

  @Test
  void anAttackerDelaysNoOtherAddressAndNoOtherRole() {
    for (int guess = 0; guess < 200; guess++) {
      attempt("10.0.0.7", "admin", WRONG);
    }
    pass(5_000);
    List<LoginVerdict> owner = attempt("10.0.0.8", "admin", RIGHT);
    List<LoginVerdict> neighbour = attempt("10.0.0.7", "anna", RIGHT);
    pass(5);
    assertThat(owner).containsExactly(RIGHT);
    assertThat(neighbour).containsExactly(RIGHT);
  }

  @Test
  void oneAddressTriesOnlyAFewRolesAtOnce() {
    for (int role = 0; role < 1_000; role++) {
      attempt("10.0.0.7", "role" + role, WRONG);
    }
    pass(50);
    assertThat(checks).isEqualTo(8);
  }

  @Test
  void anApplicationOpensManyConnectionsWithoutAPause() {
    List<List<LoginVerdict>> answers = new ArrayList<>();
    for (int connection = 0; connection < 200; connection++) {
      answers.add(attempt("10.0.0.7", "anna", RIGHT));
    }
    pass(50);
    assertThat(answers).containsOnly(List.of(RIGHT));
  }
}
