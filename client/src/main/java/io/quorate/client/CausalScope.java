package io.quorate.client;

import io.quorate.protocol.CausalContext;
import io.quorate.protocol.ProtocolException;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A causal scope for the statements of one user. Even at {@code ONE}, users find their own writes:
 *
 * <ul>
 *   <li>A read returns the earlier writes of the scope, or newer values.
 *   <li>A read returns nothing older than an earlier read of the scope.
 *   <li>Another process can continue the scope with its {@link #text}, and has the same guarantees.
 * </ul>
 *
 * <pre>{@code
 * CausalScope scope = new CausalScope();
 * session.execute(Statement.of("INSERT INTO …", id, name).withScope(scope));
 * session.execute(Statement.of("SELECT …", id).withScope(scope)); // returns the new row
 * }</pre>
 *
 * <p>A scope knows the replicas that have its rows. If all of them are down, a read fails with
 * {@code UNAVAILABLE}. Safe for concurrent use.
 */
public final class CausalScope {
  private final AtomicReference<CausalContext> seen;

  private CausalScope(CausalContext seen) {
    this.seen = new AtomicReference<>(seen);
  }

  /** Begins a new scope. */
  public CausalScope() {
    this(CausalContext.EMPTY);
  }

  /**
   * Continues a scope, for example of another process.
   *
   * @param text from {@link #text}
   * @throws IllegalArgumentException if the text is damaged
   */
  public static CausalScope of(String text) {
    return new CausalScope(decode(text));
  }

  private static CausalContext decode(String text) {
    try {
      return CausalContext.of(Base64.getUrlDecoder().decode(text));
    } catch (IllegalArgumentException | ProtocolException e) {
      throw new IllegalArgumentException("not a valid causal scope: " + text, e);
    }
  }

  /**
   * Returns this scope as text, for another process. The text fits into a header or a cookie. It
   * has about 22 characters for each node, and 16 for each partition that the scope has used.
   */
  public String text() {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(seen.get().toBytes());
  }

  /**
   * Adds the reads and writes of another scope. Example: another process sends a message with the
   * text of its scope. The receiver calls this method before it handles the message.
   *
   * @param text the result of {@link #text}
   * @throws IllegalArgumentException if the text is damaged
   */
  public void add(String text) {
    add(decode(text));
  }

  void add(CausalContext further) {
    seen.accumulateAndGet(further, CausalContext::and);
  }

  /** Returns the context for the next request. */
  CausalContext context() {
    return seen.get();
  }
}
