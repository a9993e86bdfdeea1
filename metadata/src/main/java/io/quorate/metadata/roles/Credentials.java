package io.quorate.metadata.roles;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The proofs with which a client can log in as a role.
 *
 * @param passwordHash the bcrypt hash of the password; empty if there is no password
 * @param tokenHash the SHA-256 hash of the token for the admin port; empty if there is no token
 * @param identities the names in the client certificates of the role
 */
public record Credentials(String passwordHash, String tokenHash, SortedSet<String> identities) {
  public static final Credentials NONE = new Credentials("", "", new TreeSet<>());

  public Credentials {
    identities = Collections.unmodifiableSortedSet(new TreeSet<>(identities));
  }

  public Credentials withPasswordHash(String hash) {
    return new Credentials(hash, tokenHash, identities);
  }

  public Credentials withTokenHash(String hash) {
    return new Credentials(passwordHash, hash, identities);
  }

  public Credentials withIdentities(SortedSet<String> others) {
    return new Credentials(passwordHash, tokenHash, others);
  }

  /** Shows no hashes. */
  @Override
  public String toString() {
    return "Credentials" + identities;
  }
}
