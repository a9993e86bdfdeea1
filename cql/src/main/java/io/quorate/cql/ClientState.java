package io.quorate.cql;

import io.quorate.environment.MemoryBudget;
import io.quorate.sstable.row.FragmentWriter;
import org.jspecify.annotations.Nullable;

/** The CQL state of a client connection. Owned by the connection's shard; not thread-safe. */
public final class ClientState {
  private @Nullable String keyspace;
  private long executions;
  private final FragmentWriter writer = new FragmentWriter();
  private final MemoryBudget.Account memory;

  /**
   * Creates the state of a new connection.
   *
   * @param memory the memory account of the connection, which limits the size of its results
   */
  public ClientState(MemoryBudget.Account memory) {
    this.memory = memory;
  }

  MemoryBudget.Account memory() {
    return memory;
  }

  /** The default keyspace, or null before the first USE. */
  public @Nullable String keyspace() {
    return keyspace;
  }

  void use(String newKeyspace) {
    keyspace = newKeyspace;
  }

  /** A reusable writer for encoding mutations. */
  FragmentWriter writer() {
    return writer;
  }

  /** Counts an execution of a prepared statement. Returns the number of earlier ones. */
  long countExecution() {
    return executions++;
  }
}
