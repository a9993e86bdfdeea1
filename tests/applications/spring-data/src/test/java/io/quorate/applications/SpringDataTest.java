package io.quorate.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.CqlSession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.cassandra.config.AbstractCassandraConfiguration;
import org.springframework.data.cassandra.config.SchemaAction;
import org.springframework.data.cassandra.core.CassandraOperations;
import org.springframework.data.cassandra.core.cql.Ordering;
import org.springframework.data.cassandra.core.cql.PrimaryKeyType;
import org.springframework.data.cassandra.core.cql.keyspace.CreateKeyspaceSpecification;
import org.springframework.data.cassandra.core.mapping.Frozen;
import org.springframework.data.cassandra.core.mapping.Indexed;
import org.springframework.data.cassandra.core.mapping.PrimaryKeyColumn;
import org.springframework.data.cassandra.core.mapping.SASI;
import org.springframework.data.cassandra.core.mapping.SaiIndexed;
import org.springframework.data.cassandra.core.mapping.Table;
import org.springframework.data.cassandra.core.mapping.UserDefinedType;
import org.springframework.data.cassandra.core.query.CassandraPageRequest;
import org.springframework.data.cassandra.core.query.Criteria;
import org.springframework.data.cassandra.core.query.Query;
import org.springframework.data.cassandra.core.query.Update;
import org.springframework.data.cassandra.repository.AllowFiltering;
import org.springframework.data.cassandra.repository.MapIdCassandraRepository;
import org.springframework.data.cassandra.repository.config.EnableCassandraRepositories;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.Range;
import org.springframework.data.domain.Slice;

/**
 * If this breaks, an application with Spring Data cannot create its schema, or its derived queries
 * give wrong rows.
 */
class SpringDataTest {
  private static final String KEYSPACE = "test_spring_data";

  private static AnnotationConfigApplicationContext context;
  private static Books books;

  @UserDefinedType
  record Publisher(String name, String city) {}

  @Table
  record Book(
      @PrimaryKeyColumn(type = PrimaryKeyType.PARTITIONED) String shelf,
      @PrimaryKeyColumn(ordering = Ordering.ASCENDING) @Indexed int position,
      @Indexed("books_by_author") String author,
      @Indexed Set<String> topics,
      Map<@Indexed String, Integer> prices,
      @SASI int year,
      @SaiIndexed String format,
      @SaiIndexed(caseSensitive = false) String language,
      @SASI String isbn,
      @SASI(indexMode = SASI.IndexMode.CONTAINS) @SASI.NonTokenizingAnalyzed(caseSensitive = false)
          String title,
      @Frozen Publisher publisher,
      int pages) {}

  interface Books extends MapIdCassandraRepository<Book> {
    List<Book> findByShelfOrderByPositionDesc(String shelf);

    List<Book> findByShelfIn(List<String> shelves);

    List<Book> findByPosition(int position);

    List<Book> findByAuthor(String author);

    Slice<Book> findByAuthor(String author, Pageable page);

    List<Book> findTop2ByShelfAndAuthor(String shelf, String author);

    long countByAuthor(String author);

    boolean existsByAuthor(String author);

    List<Book> findByTopicsContaining(String topic);

    List<Book> findByYearBetween(Range<Integer> years);

    List<Book> findByFormatAndLanguage(String format, String language);

    List<Book> findByIsbnStartingWith(String prefix);

    List<Book> findByTitleContaining(String part);

    List<Book> findByTitleEndingWith(String suffix);

    @AllowFiltering
    List<Book> findByAuthorAndPagesLessThan(String author, int pages);

    void deleteByShelf(String shelf);
  }

  @Configuration
  @EnableCassandraRepositories(considerNestedRepositories = true)
  static class Application extends AbstractCassandraConfiguration {
    @Override
    protected String getContactPoints() {
      return System.getenv().getOrDefault("CONTACT_POINT", "127.0.0.1");
    }

    @Override
    protected String getKeyspaceName() {
      return KEYSPACE;
    }

    @Override
    protected List<CreateKeyspaceSpecification> getKeyspaceCreations() {
      return List.of(
          CreateKeyspaceSpecification.createKeyspace(KEYSPACE)
              .ifNotExists()
              .withSimpleReplication(1));
    }

    @Override
    public SchemaAction getSchemaAction() {
      return SchemaAction.RECREATE_DROP_UNUSED;
    }
  }

  /** The same application, which keeps its tables. */
  @Configuration
  static class Restarted extends Application {
    @Override
    public SchemaAction getSchemaAction() {
      return SchemaAction.CREATE_IF_NOT_EXISTS;
    }
  }

  @BeforeAll
  static void start() {
    System.setProperty("datastax-java-driver.basic.request.timeout", "60 seconds");
    context = new AnnotationConfigApplicationContext(Application.class);
    books = context.getBean(Books.class);
    // A new index refuses queries until it is built.
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> books.findByFormatAndLanguage("print", "en").isEmpty());
  }

  @AfterAll
  static void stop() {
    context.close();
  }

  @BeforeEach
  void store() {
    books.deleteAll();
    books.saveAll(IntStream.range(0, 30).mapToObj(SpringDataTest::book).toList());
  }

  private static Book book(int number) {
    return new Book(
        "shelf " + number / 10,
        number % 10,
        number % 3 == 0 ? "Austen" : "Woolf",
        number % 7 == 0 ? Set.of("fiction", "travel") : Set.of("fiction"),
        Map.of(number % 13 == 0 ? "GBP" : "EUR", number),
        1900 + number,
        number > 24 ? "audio" : "print",
        number % 2 == 0 ? "English" : "French",
        "978-" + number,
        number % 11 == 0 ? "To the Lighthouse" : "Volume " + number,
        new Publisher("Hogarth", "London"),
        100 + number);
  }

  private static Book[] books(int... numbers) {
    return IntStream.of(numbers).mapToObj(SpringDataTest::book).toArray(Book[]::new);
  }

  private static CassandraOperations template() {
    return context.getBean(CassandraOperations.class);
  }

  @Test
  void aRestartKeepsIndexesAndRows() {
    try (var restarted = new AnnotationConfigApplicationContext(Restarted.class)) {
      assertThat(restarted.getBean(Books.class).countByAuthor("Austen")).isEqualTo(10);
      CqlSession session = restarted.getBean(CqlSession.class);
      var keyspace = session.getMetadata().getKeyspace(KEYSPACE).orElseThrow();
      assertThat(keyspace.getTable("book").orElseThrow().getIndexes())
          .hasSize(9)
          .containsKey(CqlIdentifier.fromCql("books_by_author"));
    }
  }

  @Test
  void queriesByKey() {
    assertThat(books.count()).isEqualTo(30);
    assertThat(books.findByShelfOrderByPositionDesc("shelf 1")).startsWith(books(19, 18, 17));
    assertThat(books.findByShelfIn(List.of("shelf 0", "shelf 2"))).hasSize(20);
  }

  @Test
  void queriesByIndexedProperties() {
    assertThat(books.findByPosition(4)).containsExactlyInAnyOrder(books(4, 14, 24));
    assertThat(books.findTop2ByShelfAndAuthor("shelf 1", "Austen")).containsExactly(books(12, 15));
    assertThat(books.existsByAuthor("Woolf")).isTrue();
    assertThat(books.existsByAuthor("woolf")).isFalse();
    assertThat(books.findByTopicsContaining("travel"))
        .containsExactlyInAnyOrder(books(0, 7, 14, 21, 28));
    assertThat(
            template().select(Query.query(Criteria.where("prices").containsKey("GBP")), Book.class))
        .containsExactlyInAnyOrder(books(0, 13, 26));
    assertThat(books.findByAuthorAndPagesLessThan("Austen", 107))
        .containsExactlyInAnyOrder(books(0, 3, 6));
  }

  @Test
  void queriesByStorageAttachedIndexes() {
    assertThat(books.findByFormatAndLanguage("audio", "FRENCH"))
        .containsExactlyInAnyOrder(books(25, 27, 29));
  }

  @Test
  void queriesBySasiIndexes() {
    assertThat(books.findByYearBetween(Range.closed(1908, 1911)))
        .containsExactlyInAnyOrder(books(8, 9, 10, 11));
    assertThat(books.findByIsbnStartingWith("978-2")).hasSize(11).contains(books(2, 20, 29));
    assertThat(books.findByTitleContaining("LIGHT")).containsExactlyInAnyOrder(books(0, 11, 22));
    assertThat(books.findByTitleEndingWith("7")).containsExactlyInAnyOrder(books(7, 17, 27));
  }

  @Test
  void slicesOfAnIndexedQuery() {
    Slice<Book> slice = books.findByAuthor("Austen", CassandraPageRequest.first(3));
    assertThat(slice).hasSize(3);
    List<Book> all = new ArrayList<>(slice.getContent());
    while (slice.hasNext()) {
      slice = books.findByAuthor("Austen", slice.nextPageable());
      all.addAll(slice.getContent());
    }
    assertThat(all).containsExactlyInAnyOrder(books(0, 3, 6, 9, 12, 15, 18, 21, 24, 27));
  }

  @Test
  void indexesFollowUpdatesAndDeletions() {
    Query third =
        Query.query(Criteria.where("shelf").is("shelf 0"), Criteria.where("position").is(3));
    template().update(third, Update.update("author", "Eliot"), Book.class);
    books.delete(book(6));
    books.deleteByShelf("shelf 1");
    assertThat(books.findByAuthor("Austen")).containsExactlyInAnyOrder(books(0, 9, 21, 24, 27));
    assertThat(books.findByAuthor("Eliot")).extracting(Book::year).containsExactly(1903);
  }
}
