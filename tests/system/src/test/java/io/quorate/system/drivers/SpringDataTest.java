package io.quorate.system.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import io.quorate.node.TestTimeout;
import io.quorate.system.TestCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.data.annotation.Version;
import org.springframework.data.cassandra.core.CassandraTemplate;
import org.springframework.data.cassandra.core.EntityWriteResult;
import org.springframework.data.cassandra.core.InsertOptions;
import org.springframework.data.cassandra.core.mapping.PrimaryKey;
import org.springframework.data.cassandra.core.mapping.Table;
import org.springframework.data.cassandra.repository.CassandraRepository;
import org.springframework.data.cassandra.repository.support.CassandraRepositoryFactory;

/**
 * If this breaks, an application with Spring Data loses updates. Spring Data checks the field
 * {@code @Version} by conditional updates.
 */
@Tag("soak")
class SpringDataTest {
  @TempDir static Path directory;
  private static TestCluster cluster;
  private static CqlSession session;
  private static CassandraTemplate template;

  /** The stock of an item in a shop. */
  @Table("stock")
  record Stock(@PrimaryKey String item, int pieces, @Version @Nullable Long version) {
    Stock withPieces(int changed) {
      return new Stock(item, changed, version);
    }
  }

  interface StockRepository extends CassandraRepository<Stock, String> {}

  @BeforeAll
  static void start() throws Exception {
    cluster = new TestCluster(directory).with("write_request_timeout_ms: 20000\n").startNodes(3);
    try (CqlSession first = connect(null)) {
      first.execute(
          "CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy',"
              + " 'replication_factor': 3}");
    }
    session = connect("shop");
    session.execute("CREATE TABLE stock (item text PRIMARY KEY, pieces int, version bigint)");
    template = new CassandraTemplate(session);
  }

  private static CqlSession connect(@Nullable String keyspace) {
    return cluster
        .driver()
        .withKeyspace(keyspace)
        .withConfigLoader(
            // A read at ONE, the default of the driver, may not see the last update.
            DriverConfigLoader.programmaticBuilder()
                .withString(DefaultDriverOption.REQUEST_CONSISTENCY, "QUORUM")
                .build())
        .build();
  }

  @AfterAll
  static void stop() throws Exception {
    session.close();
    cluster.close();
  }

  @Test
  void anOldVersionIsNotSaved() {
    StockRepository repository =
        new CassandraRepositoryFactory(template).getRepository(StockRepository.class);
    Stock first = repository.save(new Stock("lamp", 7, null));
    Stock second = repository.save(first.withPieces(6));
    assertThat(second.version()).isNotEqualTo(first.version());
    assertThatThrownBy(() -> repository.save(first.withPieces(5)))
        .isInstanceOf(OptimisticLockingFailureException.class);
    assertThatThrownBy(() -> template.delete(first))
        .isInstanceOf(OptimisticLockingFailureException.class);
    assertThat(repository.findById("lamp")).contains(second);
    template.delete(second);
    assertThat(repository.findById("lamp")).isEmpty();
  }

  @Test
  void anItemIsInsertedOnce() {
    InsertOptions once = InsertOptions.builder().withIfNotExists().build();
    EntityWriteResult<Stock> inserted = template.insert(new Stock("desk", 1, null), once);
    assertThat(inserted.wasApplied()).isTrue();
    assertThatThrownBy(() -> template.insert(new Stock("desk", 2, null)))
        .isInstanceOf(OptimisticLockingFailureException.class);
  }

  @Test
  void concurrentSalesAreNotLost() throws Exception {
    template.insert(new Stock("chair", 40, null));
    ExecutorService clients = Executors.newFixedThreadPool(4);
    try {
      List<Future<?>> done = new ArrayList<>();
      for (int client = 0; client < 4; client++) {
        done.add(
            clients.submit(() -> {
              for (int i = 0; i < 10; i++) {
                sellOneChair();
              }
            }));
      }
      for (Future<?> each : done) {
        each.get(TestTimeout.MILLIS, TimeUnit.MILLISECONDS);
      }
    } finally {
      clients.shutdownNow();
    }
    assertThat(chairs().pieces()).isZero();
  }

  private static Stock chairs() {
    Stock found = template.selectOneById("chair", Stock.class);
    assertThat(found).isNotNull();
    return found;
  }

  private static void sellOneChair() {
    while (true) {
      try {
        Stock found = chairs();
        template.update(found.withPieces(found.pieces() - 1));
        return;
      } catch (OptimisticLockingFailureException another) {
        // Another client was faster.
      }
    }
  }
}
