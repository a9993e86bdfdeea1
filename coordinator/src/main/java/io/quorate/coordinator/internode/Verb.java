package io.quorate.coordinator.internode;

import io.quorate.environment.Messaging.Traffic;
import org.jspecify.annotations.Nullable;

/** The type of a message between nodes. The code is part of the protocol: never reuse one. */
public enum Verb {
  MUTATION(1),
  READ(2),
  READ_DIGEST(3),
  READ_RANGE(4),
  BATCH_STORE(6),
  BATCH_REMOVE(7),
  HINT(8),
  PAXOS(9),
  SERIAL_STATEMENT(10),
  INCREMENT(11),
  TRACE(12),
  SUM_RANGE(13),
  READ_REGISTERS(14),
  GOSSIP(16),
  RAFT(17),
  METADATA_CHANGE(18),
  RECOVERY(19),
  ADOPTED(20),
  CLOCK(21),
  CANARY(23),
  SEARCH_INDEX(25),
  SCAN(26),
  SEARCH_VECTORS(28),
  READ_VIEW(30),
  TRANSACTION_STEP(31),
  OFFER_FILES(32),
  READ_FILES(33),
  RELEASE_FILES(34),
  FETCHED_RANGES(39),
  ADMIN_QUESTION(40),
  READ_FEED(41);

  private static final @Nullable Verb[] BY_CODE = new Verb[64];

  static {
    for (Verb verb : values()) {
      BY_CODE[verb.code] = verb;
    }
  }

  private final int code;

  Verb(int code) {
    this.code = code;
  }

  /** Returns the class of its messages, unless they are part of background work. */
  Traffic traffic() {
    return switch (this) {
      case GOSSIP, RAFT, RECOVERY, ADOPTED, CLOCK -> Traffic.CONTROL;
      default -> Traffic.REQUESTS;
    };
  }

  /** Returns whether clients cause such requests. Repairs and operators cause the others. */
  boolean servesClients() {
    return switch (this) {
      case MUTATION, READ, READ_DIGEST, PAXOS, SCAN, SEARCH_INDEX, SEARCH_VECTORS, READ_VIEW ->
          true;
      default -> false;
    };
  }

  /** Returns whether a node passes such a request on to other nodes, if it is asked to. */
  boolean isRelayed() {
    return this == MUTATION || this == PAXOS;
  }

  /** Returns whether such a request names its workload, and may wait for a turn of it. */
  boolean takesTurns() {
    return switch (this) {
      case MUTATION,
          READ,
          READ_DIGEST,
          READ_RANGE,
          SCAN,
          SEARCH_INDEX,
          SEARCH_VECTORS,
          READ_VIEW,
          READ_FEED ->
          true;
      default -> false;
    };
  }

  int code() {
    return code;
  }

  /** Returns the verb with a code; null if this version does not know it. */
  public static @Nullable Verb of(int code) {
    return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : null;
  }
}
