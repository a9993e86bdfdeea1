package io.quorate.system.size;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.OperatingSystemMXBean;
import io.quorate.admin.api.TableAnswers;
import io.quorate.client.Session;
import io.quorate.client.Statement;
import io.quorate.environment.FileSystem;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.system.Clients;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import io.quorate.system.size.Costs.Measure;
import io.quorate.tools.cli.AdminClient;
import java.lang.management.ManagementFactory;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The operations of the command line, on a real node. The node and the commands run in the process
 * of the test, whose counters have their costs. They lack the node that a restore drill starts.
 */
final class ToolOperations implements Dimension.Database {
  private static final String ADDRESS = Subnet.reserve().address(1);
  private static final OperatingSystemMXBean SYSTEM =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

  private final Path directory;
  private final InProcessNode server;
  private final Session session;
  private volatile long syncDelayMillis;

  private ToolOperations(Path directory) throws Exception {
    this.directory = directory;
    this.server =
        new InProcessNode(
                directory,
                ADDRESS,
                "write_request_timeout_ms: 60000\nmetadata_request_timeout_ms: 60000\n",
                world -> world.withFiles(withSlowSyncs(FileSystem.class, world.files())))
            .awaitReady();
    this.session = Clients.builder().contactPoint(ADDRESS).build();
  }

  /**
   * Starts a node, fills it, and runs all operations.
   *
   * @param drills whether the restore drill runs, which takes seconds to start a process
   */
  static Costs runAll(Path directory, Dimension dimension, int size, boolean drills)
      throws Exception {
    ToolOperations node = new ToolOperations(directory);
    try (InProcessNode _ = node.server;
        Session _ = node.session) {
      dimension.fill(node, size, 1);
      node.flush();
      return node.run(dimension.tables(size), drills);
    }
  }

  private Costs run(List<String> tables, boolean drills) {
    Costs costs =
        new Costs(
            Map.of(
                Measure.ALLOCATED,
                Costs.THREADS::getTotalThreadAllocatedBytes,
                Measure.CPU,
                SYSTEM::getProcessCpuTime));
    costs.measure("backup", () -> Clients.run(0, "nodetool", "-h", ADDRESS, "backup", "b"));
    if (drills) {
      costs.measure(
          "restore drill",
          () ->
              Clients.run(
                  0, "drill", "restore", ADDRESS, "--address", Subnet.reserve().address(1)));
    }
    tables.stream()
        .filter(table -> table.endsWith(".t0"))
        .forEach(table -> execute("DROP KEYSPACE " + table.replace(".t0", "")));
    costs.measure("restore", () -> Clients.run(0, "nodetool", "-h", ADDRESS, "restore", "b"));
    costs.measure("COPY TO", () -> shell(tables, table -> copy(table, "TO")));
    tables.forEach(table -> execute("TRUNCATE " + table));
    costs.measure("COPY FROM", () -> shell(tables, table -> copy(table, "FROM")));
    costs.measure("DESCRIBE TABLE", () -> shell(tables, table -> "DESCRIBE TABLE " + table));
    for (String table : tables) {
      assertThat(session.execute("SELECT v FROM " + table + " WHERE k = 2").first()).isNotNull();
    }
    return costs;
  }

  private String copy(String table, String direction) {
    return "COPY %s %s '%s.csv'".formatted(table, direction, directory.resolve(table));
  }

  /** Runs a script with a statement for each table. */
  private static void shell(List<String> tables, UnaryOperator<String> statement) {
    String script = tables.stream().map(statement).collect(Collectors.joining(";\n", "", ";"));
    Clients.run(0, "shell", ADDRESS, "-e", script);
  }

  @Override
  public void execute(String cql) {
    session.execute(cql);
  }

  @Override
  public void prepare(String cql) {
    session.execute(session.prepare(cql).bind());
  }

  @Override
  public void flush() {
    new AdminClient(ADDRESS, 7080, 600_000).send(TableAnswers.FLUSH);
  }

  @Override
  public void outpaceDisks(List<String> writes) {
    syncDelayMillis = 20;
    for (int from = 0; from < writes.size(); from += 500) {
      writes.subList(from, Math.min(from + 500, writes.size())).stream()
          .map(cql -> session.executeAsync(Statement.of(cql).idempotent()).toCompletableFuture())
          .toList()
          .forEach(CompletableFuture::join);
    }
  }

  /** Returns a file system, or a file, whose syncs take {@link #syncDelayMillis} longer. */
  private <T> T withSlowSyncs(Class<T> type, T real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              if (method.getName().startsWith("sync")) {
                Thread.sleep(syncDelayMillis);
              }
              try {
                Object result = method.invoke(real, arguments);
                return result instanceof StoredFile file
                    ? withSlowSyncs(StoredFile.class, file)
                    : result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
