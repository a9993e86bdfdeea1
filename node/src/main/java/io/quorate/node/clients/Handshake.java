package io.quorate.node.clients;

import io.quorate.environment.Endpoint;
import io.quorate.environment.Network.Connection;
import io.quorate.environment.Timer;
import io.quorate.environment.TlsSession;
import io.quorate.node.config.RequestLimits;
import io.quorate.protocol.Compression;
import io.quorate.protocol.ConditionalMark;
import io.quorate.protocol.Envelope;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.FrameDecoder;
import io.quorate.protocol.FrameEncoder;
import io.quorate.protocol.ProtocolVersion;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The beginning of a {@link CqlConnection}: negotiates version and compression, and lets the client
 * log in ({@link Admission}). It keeps what the client has said about itself. Owned by the shard of
 * the connection.
 *
 * <pre>
 * the client sends   the node answers
 * OPTIONS            SUPPORTED, at any time
 * STARTUP            READY, or AUTHENTICATE if the client must log in
 * AUTH_RESPONSE      AUTH_SUCCESS, or an error
 * </pre>
 */
final class Handshake {
  private static final Logger log = LoggerFactory.getLogger(CqlConnection.class);

  /** Greatest length of the name of a driver or an application. The rest is dropped. */
  private static final int MAX_LABEL = 64;

  private final CqlConnection connection;
  private final Connection socket;
  private final FrameEncoder encoder;
  private final FrameDecoder decoder;
  private final Admission admission;
  private final Supplier<Response.Supported> supported;
  private final ConnectionListener listener;
  private final Timer timeout;

  private boolean isStarted;

  /** True if the driver knows the mark of conditional statements. */
  private boolean wantsMarks;

  private boolean wantsReasons;

  private boolean hasAskedForOptions;
  private boolean isGocql;
  private boolean declaresBatch;

  /** Gets its application at STARTUP, and its role at the login. */
  private ClientIdentity identity;

  /** Name and version of the driver, as the client states them. */
  private String driver = "";

  private String driverVersion = "";

  /**
   * @param supported the answer to a request for the options of this node
   */
  Handshake(
      CqlConnection connection,
      Connection socket,
      FrameEncoder encoder,
      FrameDecoder decoder,
      Admission admission,
      RequestLimits limits,
      Supplier<Response.Supported> supported,
      ConnectionListener listener) {
    this.connection = connection;
    this.socket = socket;
    this.encoder = encoder;
    this.decoder = decoder;
    this.admission = admission;
    this.supported = supported;
    this.listener = listener;
    InetSocketAddress remote = socket.remote(); // unresolved in the simulator
    String host =
        remote.isUnresolved() ? remote.getHostString() : remote.getAddress().getHostAddress();
    this.identity = new ClientIdentity("", "", host);
    this.timeout =
        socket
            .shard()
            .schedule(TimeUnit.MILLISECONDS.toNanos(limits.startupMillis()), this::timedOut);
  }

  private void timedOut() {
    log.debug("closing {}: no STARTUP and login in time", socket.remote());
    connection.end();
  }

  void cancelTimeout() {
    timeout.cancel();
  }

  /** Returns whether a request belongs to the handshake, even if the client has been admitted. */
  static boolean isStep(Request request) {
    return request instanceof Request.Options
        || request instanceof Request.Startup
        || request instanceof Request.AuthResponse;
  }

  /** Answers a {@linkplain #isStep step}, or any request of a client that is not admitted yet. */
  void handle(Envelope envelope, Request request) {
    if (request instanceof Request.Options) {
      hasAskedForOptions = true;
      connection.respond(envelope, supported.get());
    } else if (request instanceof Request.Startup startup) {
      start(envelope, startup);
    } else if (isStarted && request instanceof Request.AuthResponse proof) {
      admission.logIn(proof.token(), answer -> answerLogin(envelope, answer));
    } else {
      String expected = isStarted ? "SASL_RESPONSE" : "STARTUP or OPTIONS";
      connection.reject(
          envelope, "Unexpected message " + envelope.opcode() + ", expecting " + expected);
    }
  }

  /** Answers a message whose version is not the one that STARTUP has chosen. */
  void rejectVersion(Envelope envelope, ProtocolVersion chosen) {
    connection.reject(
        envelope,
        "Invalid message version. Got "
            + envelope.version().number()
            + " but previous messages on this connection had version "
            + chosen.number());
  }

  private void start(Envelope envelope, Request.Startup startup) {
    if (!startup.options().containsKey(Request.Startup.CQL_VERSION)) {
      connection.reject(envelope, "Missing value CQL_VERSION in STARTUP message");
      return;
    }
    String compression = startup.options().get(Request.Startup.COMPRESSION);
    if (compression != null && !compression.toLowerCase(Locale.ROOT).equals(Compression.NAME)) {
      connection.reject(envelope, "Unknown compression algorithm: " + compression);
      return;
    }
    if (isStarted) {
      if (connection.isAdmitted()) {
        connection.respond(envelope, new Response.Ready());
      } else {
        connection.reject(envelope, "Unexpected message STARTUP, expecting SASL_RESPONSE");
      }
      return;
    }
    isGocql = isGocql(startup);
    declaresBatch = Request.Startup.BATCH.equals(startup.options().get(Request.Startup.WORKLOAD));
    String application = label(startup.options().get(Request.Startup.APPLICATION_NAME));
    identity = new ClientIdentity(application, "", identity.host());
    Response answer = admission.start(connection::end);
    answerLogin(envelope, answer);
    if (answer instanceof Response.Failure || connection.isClosed()) {
      return;
    }
    isStarted = true;
    wantsMarks = startup.options().containsKey(ConditionalMark.OPTION);
    wantsReasons = startup.options().containsKey(Request.Startup.ERROR_REASONS);
    driver = label(startup.options().get(Request.Startup.DRIVER_NAME));
    driverVersion = label(startup.options().get(Request.Startup.DRIVER_VERSION));
    connection.speak(envelope.version());
    if (envelope.version() == ProtocolVersion.V5) {
      encoder.useSegments();
      decoder.expectSegments();
    }
    if (compression != null) {
      Compression lz4 = Compression.lz4();
      encoder.useCompression(lz4);
      decoder.expectCompression(lz4);
    }
  }

  /** Old releases of gocql have no name. They ask for the versions of CQL, and ignore them. */
  private boolean isGocql(Request.Startup startup) {
    String name = startup.options().get(Request.Startup.DRIVER_NAME);
    return name == null
        ? hasAskedForOptions && "3.0.0".equals(startup.options().get(Request.Startup.CQL_VERSION))
        : name.toLowerCase(Locale.ROOT).contains("gocql");
  }

  /** Answers a step of the login. After the last step, the client may send statements. */
  private void answerLogin(Envelope request, Response answer) {
    identity = new ClientIdentity(identity.application(), admission.role(), identity.host());
    long blockedSeconds = admission.session() == null ? 0 : listener.blockedSeconds(identity);
    if (blockedSeconds > 0) {
      // After this error, drivers keep trying to reconnect.
      String why =
          "An operator has blocked this client for another "
              + blockedSeconds
              + " s. Wait, or ask the operator to lift the block";
      connection.respond(request, new Response.Failure(ErrorCode.OVERLOADED, why));
      connection.end();
      return;
    }
    connection.respond(request, answer);
    CqlServer.Session session = admission.session();
    connection.admit(session);
    if (session != null) {
      if (isGocql) {
        session.acceptNewIds();
      }
      if (declaresBatch) {
        session.declareBatch();
      }
      timeout.cancel();
      listener.admitted(connection);
    }
  }

  /** Returns a text of a client for the terminal of an administrator. */
  private static String label(@Nullable String text) {
    String all = text == null ? "" : text;
    return all.substring(0, Math.min(all.length(), MAX_LABEL)).replaceAll("\\p{C}", "?");
  }

  /** Describes the client for administrators, with the state and the counts of its connection. */
  ConnectedClient describe(
      @Nullable ProtocolVersion version, long requests, int inFlight, int waiting) {
    TlsSession tls = socket.tls();
    CqlServer.Session session = connection.session();
    return new ConnectedClient(
        new Endpoint(identity.host(), socket.remote().getPort()),
        admission.role(),
        socket.shard().index(),
        driver,
        driverVersion,
        version == null ? 0 : version.number(),
        requests,
        inFlight,
        waiting,
        session != null,
        session == null ? null : session.keyspace(),
        tls == null ? null : tls.protocol(),
        tls == null ? null : tls.cipherSuite(),
        identity.application().isEmpty() ? null : identity.application());
  }

  ClientIdentity identity() {
    return identity;
  }

  boolean wantsMarks() {
    return wantsMarks;
  }

  boolean wantsReasons() {
    return wantsReasons;
  }
}
