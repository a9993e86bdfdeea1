package io.quorate.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cql.request.ClientState;
import io.quorate.cql.system.NodeActivity.TaskRow;
import io.quorate.metadata.roles.Login;
import io.quorate.metadata.roles.Role;
import io.quorate.metadata.roles.RoleUsage;
import io.quorate.protocol.BoundValues;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.QueryParameters;
import io.quorate.protocol.Request;
import io.quorate.protocol.Response;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** If this breaks, an operator sees wrong figures, or any role sees the work of the others. */
class ActivityTablesTest {
  private final Cql cql = new Cql();

  @Test
  void sizesAndTasksAreShownByTheNameOfTheirTable() {
    cql.run("CREATE TABLE t (k int PRIMARY KEY)");
    UUID id =
        cql.coordinator.metadata.keyspaces().stream()
            .flatMap(each -> each.tables().values().stream())
            .findFirst()
            .orElseThrow()
            .id();
    cql.activity.diskBytes.put(id, (2L << 20) + 1);
    cql.activity.tasks.add(new TaskRow(id, 1, 1_000, "compaction", 25, 100));
    cql.activity.tasks.add(new TaskRow(id, 2, 1_000, "scrub", 0, 0));
    cql.activity.tasks.add(new TaskRow(new UUID(0, 0), 3, 1_000, "of a dropped table", 0, 0));

    assertThat(cql.rows("SELECT mebibytes FROM system_views.disk_usage")).containsExactly("3");
    assertThat(cql.rows("SELECT kind FROM system_views.sstable_tasks"))
        .containsExactly("'compaction'", "'scrub'");
    assertThat(cql.rows("SELECT completion_ratio FROM system_views.sstable_tasks"))
        .containsExactly("0.25", "0.0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "system_views.clients",
        "system_views.disk_usage",
        "system_views.settings",
        "system_views.queries",
        "system_views.sstable_tasks"
      })
  void aRoleNeedsAPermissionOnTheTableOrOnTheNodes(String table) {
    cql.run("CREATE ROLE anna WITH LOGIN = true");
    for (String resource : List.of(table, "ALL NODES")) {
      assertThat(readByAnna(table))
          .isInstanceOfSatisfying(
              Response.Failure.class,
              failure -> assertThat(failure.code()).isEqualTo(ErrorCode.UNAUTHORIZED));
      cql.run("GRANT SELECT ON " + resource + " TO anna");
      assertThat(readByAnna(table)).isInstanceOf(Response.Rows.class);
      cql.run("REVOKE SELECT ON " + resource + " FROM anna");
    }
  }

  private Response readByAnna(String table) {
    Role anna = Objects.requireNonNull(cql.coordinator.metadata.roles().named("anna"));
    Login login = new Login(anna, "", InetAddress.getLoopbackAddress(), "dc", new RoleUsage(0));
    ClientState client = new ClientState(cql.memory.open(), login);
    Request.Query query =
        new Request.Query(
            "SELECT * FROM " + table, QueryParameters.of(ConsistencyLevel.ONE, BoundValues.NONE));
    return cql.answer(to -> cql.processor.query(query, client, to));
  }
}
