package io.quorate.system;

import io.quorate.node.TestTimeout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A range of loopback addresses that no other test on this machine uses. So nodes can have their
 * default ports.
 *
 * <p>The reservation is a socket that listens at the last address of the range. The kernel gives it
 * to one process only, whatever its user and its directory are, and frees it when the process ends.
 * Safe for concurrent use.
 */
public final class Subnet {
  private static final int LOCK_HOST = 254;
  private static final int ADMIN_PORT = 7080;
  private static final int MAX_NODES = 16;
  private static final int ATTEMPTS = 100;

  /** Keeps the garbage collector from closing the sockets. */
  private static final Queue<Subnet> RESERVED = new ConcurrentLinkedQueue<>();

  private final String prefix;
  private final ServerSocket lock;

  private Subnet(String prefix) throws IOException {
    this.prefix = prefix;
    this.lock = listen(LOCK_HOST);
    try {
      // A test that was killed may have left nodes behind.
      for (int number = 1; number <= MAX_NODES; number++) {
        listen(number).close();
      }
    } catch (IOException e) {
      lock.close();
      throw e;
    }
    RESERVED.add(this);
  }

  /** Reserves a free range until this JVM ends. */
  public static Subnet reserve() {
    Random random = new Random();
    for (int attempt = 1; ; attempt++) {
      try {
        // All ranges have the same number of digits, because tests check the width of reports.
        return new Subnet("127." + random.nextInt(10, 100) + "." + random.nextInt(10, 100) + ".");
      } catch (IOException e) {
        if (attempt == ATTEMPTS) {
          throw new UncheckedIOException(
              "found no loopback addresses with a free port " + ADMIN_PORT, e);
        }
      }
    }
  }

  /** Waits for the range that existing files of nodes name. The caller must release it. */
  public static Subnet await(String prefix) {
    return TestTimeout.await()
        .alias("another test uses " + prefix + "*")
        .ignoreException(BindException.class)
        .until(() -> new Subnet(prefix), _ -> true);
  }

  private ServerSocket listen(int number) throws IOException {
    return new ServerSocket(ADMIN_PORT, 1, InetAddress.getByName(address(number)));
  }

  /** Returns an address. The numbers begin at 1. */
  public String address(int number) {
    return prefix + number;
  }

  /** Returns the text with which all addresses begin. */
  public String prefix() {
    return prefix;
  }

  public void release() throws IOException {
    RESERVED.remove(this);
    lock.close();
  }
}
