package io.quorate.coordinator.internode;

import io.quorate.environment.Messaging.Traffic;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The type of a message between nodes. The code is part of the protocol: never reuse one. */
public enum Verb {
  MUTATION(1, Traffic.REQUESTS, Trait.SERVES_CLIENTS, Trait.TAKES_TURNS, Trait.RELAYED),
  READ(2, Traffic.REQUESTS, Trait.SERVES_CLIENTS, Trait.TAKES_TURNS),
  READ_DIGEST(3, Traffic.REQUESTS, Trait.SERVES_CLIENTS, Trait.TAKES_TURNS),
  READ_RANGE(4, Traffic.REQUESTS, Trait.TAKES_TURNS),
  BATCH_STORE(6, Traffic.REQUESTS),
  BATCH_REMOVE(7, Traffic.REQUESTS),
  HINT(8, Traffic.REQUESTS),
  PAXOS(9, Traffic.REQUESTS, Trait.SERVES_CLIENTS, Trait.RELAYED),
  SERIAL_STATEMENT(10, Traffic.REQUESTS),
  INCREMENT(11, Traffic.REQUESTS),
  TRACE(12, Traffic.REQUESTS),
  SUM_RANGE(13, Traffic.REQUESTS),
  READ_REGISTERS(14, Traffic.REQUESTS),
  GOSSIP(16, Traffic.CONTROL),
  RAFT(17, Traffic.CONTROL),
  METADATA_CHANGE(18, Traffic.REQUESTS),
  RECOVERY(19, Traffic.CONTROL),
  ADOPTED(20, Traffic.CONTROL),
  CLOCK(21, Traffic.CONTROL),
  CANARY(23, Traffic.REQUESTS),
  SEARCH_INDEX(25, Traffic.REQUESTS, Trait.SERVES_CLIENTS, Trait.TAKES_TURNS),
  SCAN(26, Traffic.REQUESTS, Trait.SERVES_CLIENTS, Trait.TAKES_TURNS),
  SEARCH_VECTORS(28, Traffic.REQUESTS, Trait.SERVES_CLIENTS, Trait.TAKES_TURNS),
  READ_VIEW(30, Traffic.REQUESTS, Trait.SERVES_CLIENTS, Trait.TAKES_TURNS),
  TRANSACTION_STEP(31, Traffic.REQUESTS),
  OFFER_FILES(32, Traffic.REQUESTS),
  READ_FILES(33, Traffic.REQUESTS),
  RELEASE_FILES(34, Traffic.REQUESTS),
  FETCHED_RANGES(39, Traffic.REQUESTS),
  ADMIN_QUESTION(40, Traffic.REQUESTS),
  READ_FEED(41, Traffic.REQUESTS, Trait.TAKES_TURNS),
  RETIRED_SIZE(45, Traffic.REQUESTS),
  GUARDED_MUTATION(43, Traffic.REQUESTS, Trait.SERVES_CLIENTS, Trait.TAKES_TURNS);

  private static final @Nullable Verb[] BY_CODE = new Verb[64];

  static {
    for (Verb verb : values()) {
      BY_CODE[verb.code] = verb;
    }
  }

  private enum Trait {
    SERVES_CLIENTS,
    TAKES_TURNS,
    RELAYED
  }

  private final int code;
  private final Traffic traffic;
  private final boolean servesClients;
  private final boolean takesTurns;
  private final boolean isRelayed;

  Verb(int code, Traffic traffic, Trait... traits) {
    this.code = code;
    this.traffic = traffic;
    this.servesClients = List.of(traits).contains(Trait.SERVES_CLIENTS);
    this.takesTurns = List.of(traits).contains(Trait.TAKES_TURNS);
    this.isRelayed = List.of(traits).contains(Trait.RELAYED);
  }

  /** Returns the class of its messages, unless they are part of background work. */
  Traffic traffic() {
    return traffic;
  }

  /** Returns whether clients cause such requests. Repairs and operators cause the others. */
  boolean servesClients() {
    return servesClients;
  }

  /** Returns whether a node passes such a request on to other nodes, if it is asked to. */
  boolean isRelayed() {
    return isRelayed;
  }

  /** Returns whether such a request names its workload, and may wait for a turn of it. */
  boolean takesTurns() {
    return takesTurns;
  }

  int code() {
    return code;
  }

  /** Returns the verb with a code; null if this version does not know it. */
  public static @Nullable Verb of(int code) {
    return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : null;
  }
}
