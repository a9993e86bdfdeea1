package io.quorate.tools.nodetool;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/** The arguments that choose all tables, a keyspace or a table. */
final class TableArguments {
  @Parameters(arity = "0..1", index = "0", paramLabel = NodeTool.TABLES)
  private @Nullable String keyspace;

  @Parameters(arity = "0..1", index = "1", paramLabel = "TABLE")
  private @Nullable String table;

  /** Returns the parameters of a request, to which the caller may add. */
  Map<String, String> parameters() {
    return NodeTool.tables(keyspace, table);
  }
}
