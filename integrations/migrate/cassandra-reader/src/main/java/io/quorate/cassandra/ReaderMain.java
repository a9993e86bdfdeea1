package io.quorate.cassandra;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.cassandra.config.Config;
import org.apache.cassandra.config.DataStorageSpec;
import org.apache.cassandra.config.DatabaseDescriptor;
import org.apache.cassandra.dht.Murmur3Partitioner;
import org.apache.cassandra.io.util.BufferedDataOutputStreamPlus;
import org.apache.cassandra.io.util.DataOutputStreamPlus;

/**
 * Serves requests at the Unix domain socket that its argument names. It prints {@link #GREETING}
 * when it listens, and ends when its standard input ends. So it never outlives its parent.
 *
 * <p>A connection has one request. Numbers and texts are those of {@link java.io.DataOutput}.
 *
 * <pre>
 *   OPEN  table:int  WantedTable  count:int {path:text isNew:boolean}
 *         answer: {TEXT skippedColumn:text} END
 *   SCAN  table:int  after:long  last:long  onlyNew:boolean
 *         answer: see RowEncoder
 *   TYPES 0:int  count:int {path:text}
 *         answer: {TEXT createStatement:text} END, for the user types in the files
 *   WRITERS 0:int  count:int {path:text}
 *         answer: {TEXT hostId:text} END, for the nodes that have written the files
 * </pre>
 *
 * <p>Each answer can end with {@code FAILED message:text} instead.
 */
public final class ReaderMain {
  /** Its number changes with the format of requests and answers. */
  private static final String GREETING = "quorate-cassandra-reader 2";

  private static final int OPEN = 1;
  private static final int SCAN = 2;
  private static final int TYPES = 3;
  private static final int WRITERS = 4;
  private static final int BUFFER_BYTES = 64 << 10;

  private final Map<Integer, MatchedFiles> tables = new ConcurrentHashMap<>();
  private final OpenFiles openFiles = new OpenFiles();

  private ReaderMain() {}

  public static void main(String[] arguments) throws IOException {
    Path socket = Path.of(arguments[0]);
    PrintStream parent = System.out;
    System.setOut(System.err);
    Thread.setDefaultUncaughtExceptionHandler((_, failure) -> halt(failure));
    DatabaseDescriptor.clientInitialization(true, ReaderMain::configuration);
    DatabaseDescriptor.setPartitionerUnsafe(Murmur3Partitioner.instance);
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(socket), 1024);
    Thread.ofPlatform().daemon().start(() -> new ReaderMain().accept(server));
    parent.println(GREETING);
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
      Files.deleteIfExists(socket);
      Files.deleteIfExists(socket.getParent());
    } finally {
      // Cassandra has started threads that would keep the process alive.
      Runtime.getRuntime().halt(0);
    }
  }

  private static Config configuration() {
    Config config = new Config();
    // Java 25 does not let Cassandra unmap a file.
    config.disk_access_mode = Config.DiskAccessMode.standard;
    config.file_cache_enabled = false;
    config.networking_cache_size = new DataStorageSpec.IntMebibytesBound(0);
    config.file_cache_size = new DataStorageSpec.IntMebibytesBound(0);
    config.file_cache_round_up = false;
    config.max_value_size = new DataStorageSpec.IntMebibytesBound(2047);
    return config;
  }

  private void accept(ServerSocketChannel server) {
    try {
      while (true) {
        SocketChannel connection = server.accept();
        Thread.ofPlatform().daemon().start(() -> serve(connection));
      }
    } catch (IOException e) {
      halt(e);
    }
  }

  /** Ends the process, so that the parent does not wait for an answer. */
  private static void halt(Throwable failure) {
    try {
      failure.printStackTrace(System.err);
    } finally {
      Runtime.getRuntime().halt(1);
    }
  }

  private void serve(SocketChannel connection) {
    try (connection) {
      DataInputStream in =
          new DataInputStream(new BufferedInputStream(Channels.newInputStream(connection)));
      DataOutputStreamPlus out = new BufferedDataOutputStreamPlus(connection, BUFFER_BYTES);
      try {
        answer(in, out);
        out.writeByte(RowEncoder.END);
      } catch (RuntimeException | IOError | AssertionError | LinkageError | OutOfMemoryError e) {
        e.printStackTrace(System.err);
        out.writeByte(RowEncoder.FAILED);
        out.writeUTF(Unreadable.describe(e));
      }
      out.close();
    } catch (IOException _) {
      // The parent has closed the connection, because it needs no more rows.
    }
  }

  private void answer(DataInputStream in, DataOutputStreamPlus out) throws IOException {
    int request = in.readByte();
    int number = in.readInt();
    switch (request) {
      case OPEN -> {
        MatchedFiles table = MatchedFiles.read(in);
        tables.put(number, table);
        write(table.skippedColumns(), out);
      }
      case SCAN -> {
        MatchedFiles table = Objects.requireNonNull(tables.get(number));
        RowEncoder encoder = new RowEncoder(table.wanted(), out);
        try (MergedScan scan = new MergedScan(openFiles, in.readLong(), in.readLong())) {
          scan.run(table.files(), in.readBoolean(), encoder);
        }
      }
      case TYPES -> write(HeaderTypes.read(in), out);
      case WRITERS -> {
        Set<String> writers = new TreeSet<>();
        for (int left = in.readInt(); left > 0; left--) {
          writers.addAll(DataFile.readHeader(in.readUTF()).writer().stream().toList());
        }
        write(writers, out);
      }
      default -> throw new IllegalArgumentException("unknown request " + request);
    }
  }

  private static void write(Collection<String> texts, DataOutputStreamPlus out) throws IOException {
    for (String text : texts) {
      out.writeByte(RowEncoder.TEXT);
      out.writeUTF(text);
    }
  }
}
