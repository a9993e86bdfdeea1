package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.protocol.Response;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, cached plans keep each old version of a table, until the heap is full. */
class CachedPlansTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void oldVersionsOfATableAreFreed(boolean isPrepared) {
    Cql cql = new Cql();
    cql.run("CREATE TABLE t (k int PRIMARY KEY)");
    List<WeakReference<?>> versions = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      cql.run("ALTER TABLE t ADD c" + i + " int");
      versions.add(new WeakReference<>(cql.coordinator.metadata.table("ks", "t")));
      String select = "SELECT c" + i + " FROM t WHERE k = 1";
      for (int use = 0; use < 2; use++) {
        assertThat(isPrepared ? cql.execute(select) : cql.run(select))
            .isInstanceOf(Response.Rows.class);
      }
    }
    System.gc();

    assertThat(versions).filteredOn(version -> version.get() != null).hasSizeBetween(1, 3);
    cql.run("DROP TABLE t"); // the caches must live until here
  }
}
