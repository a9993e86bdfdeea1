package io.quorate.simulation;

import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Response;
import io.quorate.simulation.model.ModelSearch;
import io.quorate.simulation.model.ModelSearch.Row;
import io.quorate.simulation.model.ModelWrite;
import io.quorate.simulation.model.TableModel;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Clients that write vectors, search for the nearest ones, and drop and create the vector index.
 * The rows of each answer must exist, match and be in order, and there must be enough of them. An
 * exact search must also return the nearest rows.
 */
final class SearchClients extends ModelClients {
  private static final String TABLE = "searches.t";
  private static final String CREATION =
      "CREATE TABLE " + TABLE + " (k int, c int, v vector<float, 3>, tag int, PRIMARY KEY (k, c))";
  private static final String TAG_INDEX = "CREATE INDEX ON " + TABLE + " (tag) USING 'sai'";
  private static final String VECTOR_INDEX =
      "CREATE INDEX IF NOT EXISTS near ON "
          + TABLE
          + " (v) USING 'sai' WITH OPTIONS = {'similarity_function': 'euclidean'}";

  private static final int PARTITIONS = 16;
  private static final int ROWS = 6;
  private static final int CLIENTS = 3;

  /** Coordinates are small integers. So distances are exact, and many are equal. */
  private static final int COORDINATES = 12;

  /** The rows by {@code k * ROWS + c}. */
  private final TreeMap<Integer, Row> model = new TreeMap<>();

  /** Each row before its last write, by its key. */
  private final Map<List<Integer>, Row> previous = new HashMap<>();

  SearchClients(Simulation run) {
    super(run, "searches", PARTITIONS);
  }

  @Override
  public void create(Simulation run) {
    run.schema.create(
        keyspace, List.of(CREATION + " WITH " + readRepairOption(), TAG_INDEX, VECTOR_INDEX));
  }

  @Override
  public void begin(Simulation run) {
    super.begin(run);
    IntStream.range(0, CLIENTS).forEach(client -> search());
    later(2_000, this::renewIndex);
  }

  @Override
  public void check(Simulation run) {
    insist(VECTOR_INDEX, then -> change(VECTOR_INDEX, then));
    for (int i = 0; i < LAST_QUERIES; i++) {
      insist("a search", then -> new Search().start(then));
    }
  }

  /** Drops the index for a while, so that searches meet memtables and SSTables without codes. */
  private void renewIndex() {
    if (run.isWorking()) {
      change(
          "DROP INDEX IF EXISTS " + keyspace + ".near",
          isDropped -> later(2_000, this::createIndex));
    }
  }

  private void createIndex() {
    change(
        VECTOR_INDEX,
        isDone -> later(isDone ? 16_000 : 300, isDone ? this::renewIndex : this::createIndex));
  }

  // ---- writes ----

  private List<Float> vector() {
    return IntStream.range(0, 3).mapToObj(i -> (float) random.nextInt(COORDINATES)).toList();
  }

  @Override
  ModelWrite changeModel(int k) {
    int c = random.nextInt(ROWS);
    int position = k * ROWS + c;
    Row old = model.getOrDefault(position, new Row(k, c, null, null));
    String where = " WHERE k = " + k + " AND c = " + c;
    int kind = random.nextInt(32);
    if (kind == 0) {
      return delete(k * ROWS, (k + 1) * ROWS, " WHERE k = " + k);
    } else if (kind == 1) {
      return delete(position, (k + 1) * ROWS, " WHERE k = " + k + " AND c >= " + c);
    } else if (kind < 5) {
      return delete(position, position + 1, where);
    }
    // The two columns are often written apart, so that no replica has both newest values.
    List<Float> v = kind < 7 ? null : kind < 14 ? old.v() : vector();
    Integer tag = kind >= 7 && kind < 24 ? Integer.valueOf(tag()) : old.tag();
    previous.put(old.key(), old);
    model.put(position, new Row(k, c, v, tag));
    String values =
        kind < 7 || kind >= 24
            ? "v = " + v
            : kind < 14 ? "tag = " + tag : "v = " + v + ", tag = " + tag;
    return new ModelWrite("UPDATE " + TABLE + " SET " + values + where, List.of(old.key()));
  }

  private ModelWrite delete(int first, int end, String where) {
    Collection<Row> rows = model.subMap(first, end).values();
    List<List<Integer>> keys = rows.stream().map(Row::key).toList();
    rows.forEach(row -> previous.put(row.key(), row));
    rows.clear();
    return new ModelWrite("DELETE FROM " + TABLE + where, keys);
  }

  /** Returns a tag. Each is half as frequent as the one before. */
  private int tag() {
    return Integer.numberOfTrailingZeros(1 + random.nextInt(16));
  }

  // ---- searches ----

  private void search() {
    if (run.isWorking()) {
      new Search().start(isAnswered -> later(200 * run.crowd(), this::search));
    }
  }

  /** A random search in progress. Each page comes from a random node. */
  private final class Search extends PagedRead {
    private final List<Float> query = vector();
    private final int limit = random.nextInt(4) == 0 ? 200 : 1 + random.nextInt(8);
    private final int pageSize = random.nextInt(3) > 0 ? 500 : 1 + limit / 3;
    private final boolean isExact = random.nextInt(8) == 0;
    private final List<String> conditions = new ArrayList<>();
    private final List<Row> replaced = new ArrayList<>();
    private Predicate<Row> matches = row -> row.v() != null;

    Search() {
      int tag = random.nextInt(4);
      switch (random.nextInt(4)) {
        case 0 -> restrict("tag = " + tag, row -> row.tag() != null && row.tag() == tag);
        case 1 -> restrict("tag >= " + tag, row -> row.tag() != null && row.tag() >= tag);
        default -> {}
      }
      int k = random.nextInt(PARTITIONS);
      long token = TableModel.token(k);
      switch (random.nextInt(8)) {
        case 0 -> restrict("k = " + k, row -> row.k() == k);
        case 1 -> restrict("k = " + k + " AND c > 0", row -> row.k() == k && row.c() > 0);
        case 2 -> restrict("token(k) > " + token, row -> TableModel.token(row.k()) > token);
        default -> {}
      }
    }

    private void restrict(String cql, Predicate<Row> test) {
      conditions.add(cql);
      matches = matches.and(test);
    }

    @Override
    void meet(ModelWrite write) {
      super.meet(write);
      write.rows().forEach(key -> replaced.add(Objects.requireNonNull(previous.get(key))));
    }

    @Override
    String cql() {
      return ("SELECT k, c, tag, v FROM " + TABLE)
          + (conditions.isEmpty() ? "" : " WHERE " + String.join(" AND ", conditions))
          + (" ORDER BY v ANN OF " + query + " LIMIT " + limit)
          + (isExact ? " WITH ann_options = {'exact': true}" : "");
    }

    @Override
    QueryParameters parameters() {
      return QueryParameters.of(readLevel).withPage(pageSize, pagingState);
    }

    @Override
    @Nullable String reportedMissing(String error) {
      return error.contains("requires the column to be indexed") ? "near" : null;
    }

    @Override
    boolean continuesAfter(Response.Rows page) {
      if (pagingState != null && page.rowCount() == pageSize && answer.size() < limit) {
        return true;
      }
      ModelSearch search =
          new ModelSearch(query, matches, limit, pageSize, isExact, model.values(), replaced);
      List<Row> rows = answer.stream().map(Row::parse).toList();
      String mistake =
          page.rowCount() > pageSize || pagingState != null
              ? "bad pages"
              : search.mistake(rows, rows.size() - page.rowCount());
      if (mistake == null) {
        story.count("found_rows", rows.size());
        story.count("missed_rows", search.nearerRows(rows));
      } else {
        story.violate(
            "wrong answer: %s in pages of %d has %s: %s, apart from rows %s"
                .formatted(cql(), pageSize, mistake, answer, changing));
      }
      return false;
    }
  }
}
