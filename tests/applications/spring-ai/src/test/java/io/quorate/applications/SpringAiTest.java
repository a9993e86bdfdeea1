package io.quorate.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.type.DataTypes;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.ai.document.Document;
import org.springframework.ai.embedding.Embedding;
import org.springframework.ai.embedding.EmbeddingModel;
import org.springframework.ai.embedding.EmbeddingRequest;
import org.springframework.ai.embedding.EmbeddingResponse;
import org.springframework.ai.vectorstore.SearchRequest;
import org.springframework.ai.vectorstore.cassandra.CassandraVectorStore;
import org.springframework.ai.vectorstore.cassandra.CassandraVectorStore.SchemaColumn;
import org.springframework.ai.vectorstore.cassandra.CassandraVectorStore.SchemaColumnTags;

/**
 * If this breaks, the vector store of Spring AI cannot create its schema, or finds wrong documents.
 */
class SpringAiTest {
  private static final String KEYSPACE = "test_spring_ai";
  private static final int DIMENSIONS = 1_536;
  private static final int DOCUMENTS = 180;

  private static CqlSession session;
  private static CassandraVectorStore store;

  @BeforeAll
  static void start() {
    String host = System.getenv().getOrDefault("CONTACT_POINT", "127.0.0.1");
    session =
        CqlSession.builder()
            .addContactPoint(new InetSocketAddress(host, 9042))
            .withLocalDatacenter("datacenter1")
            .withConfigLoader(
                DriverConfigLoader.programmaticBuilder()
                    .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Duration.ofSeconds(60))
                    .build())
            .build();
    store = filledStore(KEYSPACE);
  }

  @AfterAll
  static void stop() {
    session.close();
  }

  @Test
  void theNearestDocumentsComeFirst() {
    List<Document> found = store.similaritySearch(near("40.2").topK(3).build());

    assertThat(found).extracting(Document::getText).containsExactly("40", "41", "39");
    assertThat(found.get(0).getScore()).isCloseTo(1, within(0.001));
    assertThat(found.get(0).getMetadata()).containsEntry("year", 2000);
  }

  @Test
  void aThresholdLeavesOutDistantDocuments() {
    SearchRequest request = near("90.1").topK(50).similarityThreshold(0.9995).build();

    assertThat(texts(store, request)).containsExactly("90", "91", "89", "92", "88");
  }

  @Test
  void filtersUseTheOtherIndexes() {
    assertThat(filtered("colour == 'red'")).containsExactly("39", "42", "36");
    assertThat(filtered("year > 2017")).containsExactly("39", "38", "58");
    assertThat(filtered("colour == 'red' && year <= 2001")).containsExactly("21", "60", "0");
  }

  @Test
  void aSecondStartUsesTheSchema() {
    assertThat(texts(store(KEYSPACE), near("7").topK(1).build())).containsExactly("7");
  }

  @Test
  void documentsAreReplacedAndDeleted() {
    // The names of the indexes are the same for all tables, so each store needs a keyspace.
    CassandraVectorStore changed = filledStore(KEYSPACE + "_changed");

    changed.add(List.of(new Document("id-100", "40.1", Map.of("colour", "blue", "year", 1999))));
    changed.delete(List.of("id-41"));
    changed.delete("colour == 'red'");

    assertThat(texts(changed, near("40.2").topK(4).build()))
        .containsExactly("40.1", "40", "38", "43");
    assertThat(texts(changed, near("0").topK(1_000).build())).hasSize(DOCUMENTS * 2 / 3 - 1);
  }

  private static CassandraVectorStore filledStore(String keyspace) {
    session.execute("DROP KEYSPACE IF EXISTS " + keyspace);
    CassandraVectorStore filled = store(keyspace);
    filled.add(IntStream.range(0, DOCUMENTS).mapToObj(SpringAiTest::document).toList());
    // Cassandra refuses searches until its indexes are built.
    SearchRequest any = near("0").filterExpression("colour == 'red' && year > 0").build();
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> !texts(filled, any).isEmpty());
    return filled;
  }

  private static CassandraVectorStore store(String keyspace) {
    return CassandraVectorStore.builder(new Angles())
        .session(session)
        .keyspace(keyspace)
        .addMetadataColumns(
            new SchemaColumn("colour", DataTypes.TEXT, SchemaColumnTags.INDEXED),
            new SchemaColumn("year", DataTypes.INT, SchemaColumnTags.INDEXED))
        .initializeSchema(true)
        .build();
  }

  private static Document document(int n) {
    return new Document(
        "id-" + n, "" + n, Map.of("colour", n % 3 == 0 ? "red" : "blue", "year", 2000 + n % 20));
  }

  private static SearchRequest.Builder near(String text) {
    return SearchRequest.builder().query(text);
  }

  private static List<String> filtered(String filter) {
    return texts(store, near("40.2").topK(3).filterExpression(filter).build());
  }

  private static List<String> texts(CassandraVectorStore source, SearchRequest request) {
    return source.similaritySearch(request).stream().map(Document::getText).toList();
  }

  /** A model whose texts are angles in degrees. So the order of the neighbours is known. */
  private static final class Angles implements EmbeddingModel {
    @Override
    public int dimensions() {
      return DIMENSIONS;
    }

    @Override
    public float[] embed(Document document) {
      return embed(document.getText());
    }

    @Override
    public EmbeddingResponse call(EmbeddingRequest request) {
      List<String> texts = request.getInstructions();
      return new EmbeddingResponse(
          IntStream.range(0, texts.size())
              .mapToObj(i -> new Embedding(direction(texts.get(i)), i))
              .toList());
    }

    /** The store searches for the empty text when it deletes by a filter. */
    private static float[] direction(String degrees) {
      double angle = Math.toRadians(degrees.isEmpty() ? 0 : Double.parseDouble(degrees));
      float[] vector = new float[DIMENSIONS];
      for (int i = 0; i < DIMENSIONS; i++) {
        vector[i] = (float) (i % 2 == 0 ? Math.cos(angle) : Math.sin(angle));
      }
      return vector;
    }
  }
}
