package io.quorate.environment.real;

import static io.quorate.environment.Messaging.MAX_QUEUED_BYTES;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import io.quorate.environment.Backoff;
import io.quorate.environment.Endpoint;
import io.quorate.environment.Hello;
import io.quorate.environment.MemoryBudget;
import io.quorate.environment.Messaging.Identity;
import io.quorate.environment.Messaging.Traffic;
import io.quorate.environment.NodeAddress;
import io.quorate.environment.Timer;
import io.quorate.environment.TlsMode;
import io.quorate.environment.connections.AddressBook;
import io.quorate.environment.connections.Heartbeats;
import java.io.IOException;
import java.net.BindException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection from one shard to one peer, for one class of traffic. It connects when there is a
 * message, and again after a failure. Messages do not wait for the answer to the hello, because a
 * wrong receiver reads none of them.
 *
 * <p>Owned by its shard.
 */
final class OutboundConnection {
  private static final Logger log = LoggerFactory.getLogger(OutboundConnection.class);

  /** The time limit of the first attempt to connect. It doubles after a failure. */
  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

  /** Then it is short again, because TCP resends the SYN of a long attempt ever more rarely. */
  private static final int MAX_CONNECT_DOUBLINGS = 2;

  /** The longest time for which a message waits for the next one. */
  private static final long MAX_WAIT_NANOS = 20_000_000;

  /**
   * A connection may queue this much outside its {@link SendBudget}. So most messages to a healthy
   * peer touch no counter that the shards share.
   */
  private static final int UNCOUNTED_BYTES = 8 << 10;

  /**
   * Messages up to this size are copied into a batch: that costs less than a write of their own.
   */
  private static final int SMALL_BYTES = 4 << 10;

  private static final int FIRST_BATCH_BYTES = 1 << 10;
  private static final int MAX_BATCH_BYTES = 64 << 10;

  final NodeAddress to;
  final Traffic traffic;

  private final TcpMessaging messaging;
  private final Identity identity;
  private final AddressBook book;
  private final NettyShard shard;
  private final SendBudget budget;
  private final MemoryBudget.Account memory;
  private final ArrayDeque<ByteBuf> waiting = new ArrayDeque<>();
  private final Runnable flush = this::flush;
  private int waitingBytes;

  /** Small messages that the next flush will send; null if there are none. */
  private @Nullable ByteBuf batch;

  /** The socket that is being opened, or is open; null if there is none. */
  private @Nullable Attempt attempt;

  /** The channel of {@link #attempt}, once it takes messages. */
  private @Nullable Channel channel;

  private final Heartbeats heartbeats;
  private int attempts;
  private int failures;

  /**
   * True if the peer became reachable during a connection attempt, which may have been too early.
   */
  private boolean connectAgain;

  private boolean hasUnflushed;
  private boolean flushScheduled;

  /** Sends the messages that wait for the next one; null if there are none. */
  private @Nullable Timer lateFlush;

  private boolean closed;

  /** True if the last connection to or from the peer had TLS. */
  private boolean hasShownTls;

  /** The ticks since the last message. */
  private int idleTicks;

  /** Is called at the end of the only attempt; null unless this connection is a probe. */
  private @Nullable Runnable probeEnded;

  private final Backoff backoff =
      new Backoff(() -> ThreadLocalRandom.current().nextLong(), 50, 1_000);
  private long notBeforeNanos;

  OutboundConnection(
      TcpMessaging messaging,
      TcpMessaging.Started started,
      NettyShard shard,
      NodeAddress to,
      Traffic traffic) {
    this.messaging = messaging;
    this.identity = started.identity();
    this.book = started.book();
    this.shard = shard;
    this.to = to;
    this.traffic = traffic;
    this.budget = messaging.budgetOf(traffic);
    this.memory = budget.join(to.endpoint());
    this.heartbeats = new Heartbeats(traffic);
    this.notBeforeNanos = System.nanoTime();
  }

  /** Returns whether this is the connection for some messages. */
  boolean carries(NodeAddress addressee, Traffic kind) {
    return traffic == kind
        && !closed
        && probeEnded == null
        && Objects.equals(to.hostId(), addressee.hostId());
  }

  // ---- messages ----

  /**
   * @param mayWait whether the message can wait for the next one
   */
  void send(ByteBuf message, boolean mayWait) {
    idleTicks = 0;
    Channel open = channel;
    if (open != null && open.isActive()) {
      if (!open.isWritable() || !hasMemory(queuedBytes(open), message)) {
        drop(message);
        return;
      }
      write(open, message);
      planFlush(mayWait);
      return;
    }
    connect();
    if (!isConnecting()
        || waitingBytes + message.readableBytes() > MAX_QUEUED_BYTES
        || !hasMemory(waitingBytes, message)) {
      drop(message);
      return;
    }
    waitingBytes += message.capacity();
    memory.change(message.capacity());
    waiting.add(message);
  }

  private static long queuedBytes(Channel open) {
    return MAX_QUEUED_BYTES - open.bytesBeforeUnwritable();
  }

  /** The last message may exceed the limit, so that a small limit blocks no large message. */
  private boolean hasMemory(long queuedBytes, ByteBuf message) {
    return queuedBytes + message.readableBytes() <= UNCOUNTED_BYTES
        || !(memory.isFull() || memory.isBudgetOverdrawn());
  }

  /** Counts a buffer until the socket has taken it, or the connection is closed. */
  private void enqueue(Channel open, ByteBuf buffer) {
    ChannelPromise written = open.voidPromise();
    if (queuedBytes(open) + buffer.readableBytes() > UNCOUNTED_BYTES) {
      int bytes = buffer.capacity();
      memory.change(bytes);
      written = written.unvoid().addListener(ended -> memory.change(-bytes));
    }
    open.write(buffer, written);
  }

  private void planFlush(boolean mayWait) {
    if (flushScheduled) {
      return;
    }
    if (!mayWait) {
      flushScheduled = true;
      shard.afterCurrentBatch(flush);
    } else if (lateFlush == null) {
      lateFlush = shard.schedule(MAX_WAIT_NANOS, flush);
    }
  }

  private void drop(ByteBuf message) {
    message.release();
    messaging.countDropped();
  }

  private void write(Channel open, ByteBuf message) {
    hasUnflushed = true;
    if (message.readableBytes() > SMALL_BYTES) {
      writeBatch(open);
      open.write(MessageFrames.header(open.alloc(), message), open.voidPromise());
      enqueue(open, message);
      return;
    }
    ByteBuf pending = batch;
    if (pending == null) {
      pending = open.alloc().ioBuffer(FIRST_BATCH_BYTES);
      batch = pending;
    }
    MessageFrames.writeFrame(pending, message);
    message.release();
    if (pending.readableBytes() >= MAX_BATCH_BYTES) {
      writeBatch(open);
    }
  }

  private void writeBatch(Channel open) {
    ByteBuf pending = batch;
    if (pending != null) {
      batch = null;
      enqueue(open, pending);
    }
  }

  private void flush() {
    flushScheduled = false;
    Timer planned = lateFlush;
    if (planned != null) {
      planned.cancel();
      lateFlush = null;
    }
    Channel open = channel;
    if (open != null && hasUnflushed) {
      hasUnflushed = false;
      writeBatch(open);
      heartbeats.sent();
      open.flush();
    }
  }

  // ---- opening and closing ----

  private boolean isConnecting() {
    return attempt != null && channel == null;
  }

  private void connect() {
    if (attempt == null && !closed && System.nanoTime() - notBeforeNanos >= 0) {
      begin(identity.tls() != TlsMode.OFF);
    }
  }

  /** Begins an attempt, in place of the present one. The messages that wait are kept. */
  private void begin(boolean withTls) {
    endAttempt();
    attempt = new Attempt(probeEnded == null ? book.addressOf(to) : to.endpoint(), withTls);
    attempt.open();
  }

  /** See {@link AddressBook.Listener#probe}. */
  void probe(Runnable ended) {
    probeEnded = ended;
    connect();
  }

  /**
   * Handles a connection that the peer has opened. Ends the backoff, so that the next message,
   * often an answer, is not dropped.
   */
  void retry(boolean usesTls) {
    hasShownTls = usesTls;
    followPeer();
  }

  /** Leaves an address or a process that the peer no longer has. */
  void followPeer() {
    Attempt now = attempt;
    if (now != null && probeEnded == null) {
      if (isConnecting() && !now.address.equals(book.addressOf(to))) {
        begin(now.withTls);
      } else if (now.peer != null && !book.isCurrent(now.peer)) {
        disconnect();
      }
    }
    backoff.reset();
    notBeforeNanos = System.nanoTime();
    connectAgain = isConnecting() && probeEnded == null;
  }

  /**
   * Called each {@link Heartbeats#TICK_NANOS}.
   *
   * @return whether this connection has ended for good
   */
  boolean tick() {
    if (attempt != null && channel != null) {
      backoff.reset();
      attempt.tick(channel);
    }
    if (++idleTicks > TcpMessaging.IDLE_SECONDS && !isConnecting()) {
      close();
    }
    return closed;
  }

  /** Closes the socket if it is open. The next message opens another one. */
  void disconnect() {
    if (channel != null) {
      lost();
      notBeforeNanos = System.nanoTime();
    }
  }

  void close() {
    if (!closed) {
      closed = true;
      lost();
      budget.leave(to.endpoint());
      if (probeEnded != null) {
        probeEnded.run();
      }
    }
  }

  private void endAttempt() {
    Attempt ended = attempt;
    attempt = null;
    channel = null;
    if (ended != null && ended.socket != null) {
      ended.socket.close();
    }
  }

  private void lost() {
    endAttempt();
    if (batch != null) {
      batch.release();
      batch = null;
    }
    waiting.forEach(this::drop);
    waiting.clear();
    memory.change(-waitingBytes);
    waitingBytes = 0;
    notBeforeNanos = System.nanoTime() + backoff.nextNanos();
    if (probeEnded != null) {
      close();
    }
  }

  /** One socket. Its events count only while it is the present {@link #attempt}. */
  private final class Attempt extends ChannelInboundHandlerAdapter {
    private final Endpoint address;
    private final boolean withTls;
    private final ByteBuf answer = Unpooled.buffer(MessageFrames.ANSWER_BYTES);
    private @Nullable Channel socket;
    private int ticks;

    /** The IDs of the peer, once it has accepted the hello. */
    private @Nullable Hello peer;

    Attempt(Endpoint address, boolean withTls) {
      this.address = address;
      this.withTls = withTls;
    }

    void open() {
      // A longer limit hardly delays reconnecting, because TCP resends its SYN meanwhile.
      Bootstrap bootstrap =
          messaging
              .bootstrap(shard, traffic)
              .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS << failures)
              .handler(this);
      // Some attempts use any port, in case these are not available.
      boolean choosesPort = ++attempts % 4 != 0;
      if (choosesPort) {
        bootstrap.localAddress(messaging.localPort(shard));
      }
      ChannelFuture opened = bootstrap.connect(address.host(), address.port());
      socket = opened.channel();
      opened.addListener(_ -> {
        if (attempt != this) {
          return;
        }
        if (choosesPort && isLocalPortInUse(opened.cause())) {
          begin(withTls); // the peer is not at fault, so its messages are kept
        } else if (!opened.isSuccess()) {
          failed();
        } else if (withTls) {
          shakeHands(opened.channel());
        } else {
          messaging.tls.countPlaintext(opened.channel());
          connected(opened.channel());
        }
      });
    }

    /** The native transport throws no {@link BindException}. */
    private static boolean isLocalPortInUse(@Nullable Throwable failure) {
      return failure instanceof BindException
          || (failure != null
              && (SystemError.EADDRINUSE.hasCaused(failure)
                  || SystemError.EADDRNOTAVAIL.hasCaused(failure)));
    }

    private void shakeHands(Channel open) {
      messaging.channels.add(open);
      SslHandler encryption = messaging.tls.toNodes().newHandler(open.alloc());
      encryption.setHandshakeTimeout(TcpMessaging.HELLO_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      open.pipeline().addFirst(encryption);
      encryption
          .handshakeFuture()
          .addListener(handshake -> {
            if (attempt != this) {
              return;
            }
            if (handshake.isSuccess()) {
              hasShownTls = true;
              connected(open);
            } else {
              handshakeFailed(handshake.cause());
            }
          });
    }

    private void handshakeFailed(Throwable cause) {
      boolean hasHungUp = cause instanceof IOException && !(cause instanceof SSLException);
      if (hasHungUp && identity.tls() == TlsMode.OPTIONAL && !hasShownTls) {
        begin(false);
        return;
      }
      if (messaging.logLimit.permits()) {
        log.warn(
            "cannot connect to {} with TLS: {}. Check the certificates and internode_tls on both nodes",
            to,
            hasHungUp
                ? "it has closed the connection; internode_tls may be off there"
                : TlsHandshake.reason(cause));
      }
      failed();
    }

    private void connected(Channel open) {
      connectAgain = false;
      failures = 0;
      messaging.channels.add(open);
      channel = open;
      heartbeats.acknowledged();
      open.write(MessageFrames.hello(identity, to.hostId(), ownIp(open)));
      hasUnflushed = true;
      ByteBuf message;
      while ((message = waiting.poll()) != null) {
        write(open, message);
      }
      memory.change(-waitingBytes);
      waitingBytes = 0;
      flush();
    }

    /** Returns the IP address at which the peer can find this node while its host name is stale. */
    private String ownIp(Channel open) {
      boolean isUseful =
          identity.advertised().isName()
              && identity.advertised().port() == identity.listen().port()
              && messaging.listensAt(open.localAddress());
      return isUseful ? HostNames.ipOf(open.localAddress()) : "";
    }

    private void failed() {
      if (peer == null) {
        book.failed(to, address);
      }
      if (isConnecting()) {
        failures = (failures + 1) % (MAX_CONNECT_DOUBLINGS + 1);
      }
      if (connectAgain) {
        connectAgain = false;
        begin(identity.tls() != TlsMode.OFF);
      } else {
        lost();
      }
    }

    void tick(Channel open) {
      Heartbeats.Action action = heartbeats.tick();
      if (action == Heartbeats.Action.CLOSE) {
        broken(
            "no acknowledgement for %d s; if that node runs, check firewalls and the MTU"
                .formatted(Heartbeats.limitTicks(traffic)));
      } else if (traffic == Traffic.CONTROL
          && to.hostId() == null
          && ++ticks > Heartbeats.IDLE_TICKS
          && address.isName()) {
        disconnect(); // any node accepts this hello, so the name may have been stale
      } else if (action == Heartbeats.Action.SEND) {
        open.writeAndFlush(MessageFrames.heartbeat(), open.voidPromise());
      }
    }

    private void broken(String why) {
      if (messaging.logLimit.permits()) {
        log.info("connecting to {} again: {}", to, why);
      }
      failed();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      int missing = MessageFrames.ANSWER_BYTES - answer.writerIndex();
      answer.writeBytes(bytes, Math.min(missing, bytes.readableBytes()));
      bytes.release();
      if (attempt != this || answer.writerIndex() < MessageFrames.ANSWER_BYTES) {
        return;
      }
      // The control connection keeps the peer in the address book.
      if (peer == null || traffic == Traffic.CONTROL) {
        answered(MessageFrames.Answer.read(answer.slice()), context.channel());
      } else {
        heartbeats.acknowledged();
      }
    }

    private void answered(MessageFrames.Answer first, Channel open) {
      // The IP address stays right while the name leads to another one, or to none.
      Endpoint reached =
          address.isName()
              ? new Endpoint(HostNames.ipOf(open.remoteAddress()), address.port())
              : address;
      if (!book.answered(to, first.hello(), first.outcome(), reached)) {
        logRefusal(first);
        failed();
      } else if (probeEnded != null) {
        close();
      } else {
        peer = first.hello();
        backoff.reset();
        heartbeats.acknowledged();
      }
    }

    private void logRefusal(MessageFrames.Answer refusal) {
      Hello other = refusal.hello();
      if (refusal.outcome() == Hello.Outcome.OTHER_CLUSTER && messaging.logLimit.permits()) {
        log.warn(
            "{} belongs to another cluster with the same name, whose ID is {}; it may have lost its disk, or be a wrong seed",
            address,
            other.clusterId());
      } else if (refusal.outcome() == Hello.Outcome.OLD_DISK && messaging.logLimit.permits()) {
        log.warn(
            "node {} at {} has started on an old copy of its disk. See the log of that node for what to do",
            to.hostId(),
            address);
      } else if (refusal.outcome() == Hello.Outcome.OTHER_NODE
          && to.hostId() != null
          && !to.hostId().equals(identity.hostId())
          && messaging.logLimit.permits()) {
        log.info(
            "node {} is not at {}, where node {} answers", to.hostId(), address, other.sender());
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      if (attempt == this && channel != null) {
        failed();
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (attempt == this && channel != null) {
        if (traffic == Traffic.CONTROL && (peer != null || identity.clusterId().get() == null)) {
          messaging.disconnect(to);
        }
        broken(String.valueOf(cause.getMessage()));
      }
      context.close();
    }
  }
}
