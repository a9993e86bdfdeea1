package io.quorate.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.CqlSessionBuilder;
import io.quorate.client.Session;
import io.quorate.client.SessionBuilder;
import io.quorate.lab.AllCommands;
import io.quorate.node.TestTimeout;
import io.quorate.tools.cli.AdminClient;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.stream.Stream;

/** The clients of real nodes, with timeouts for a busy machine. */
public final class Clients {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private Clients() {}

  /** Returns a builder of Apache's driver. Its options are in {@code application.conf}. */
  public static CqlSessionBuilder apache(String address) {
    return CqlSession.builder()
        .addContactPoint(new InetSocketAddress(address, 9042))
        .withLocalDatacenter("datacenter1");
  }

  /** Returns a builder of Quorate's driver. */
  public static SessionBuilder builder() {
    return Session.builder().connectTimeout(TIMEOUT).requestTimeout(TIMEOUT);
  }

  /** Opens a session of Quorate's driver with one node only. */
  public static Session connect(String address) {
    return builder().contactPoint(address).onlyContactPoints().build();
  }

  public static AdminClient admin(String address) {
    return new AdminClient(address, 7080, TestTimeout.MILLIS);
  }

  /** Runs nodetool, which must exit with the given code, and returns its output. */
  public static String tool(String address, int code, String... words) {
    Stream<String> command = Stream.of("nodetool", "-h", address);
    return run(code, Stream.concat(command, Stream.of(words)).toArray(String[]::new));
  }

  /** Runs {@code quorate}, which must exit with the given code, and returns its output. */
  public static String run(int code, String... words) {
    StringWriter printed = new StringWriter();
    PrintWriter out = new PrintWriter(printed);
    int ended = AllCommands.commandLine(words).setOut(out).setErr(out).execute(words);
    assertThat(ended).as(() -> String.join(" ", words) + ": " + printed).isEqualTo(code);
    return printed.toString();
  }
}
