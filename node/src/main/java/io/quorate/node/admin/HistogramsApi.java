package io.quorate.node.admin;

import io.quorate.cql.request.RequestKind;
import io.quorate.environment.Histogram;
import io.quorate.metadata.TableMetadata;
import io.quorate.node.admin.AdminServer.Request;
import io.quorate.node.monitor.AdministeredNode;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.table.TableHistograms;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * The distribution of latencies and sizes since the start of the node.
 *
 * <pre>
 *   GET  /v1/proxyhistograms     requests that this node has coordinated
 *   GET  /v1/tablehistograms     requests for tables on this node, and the sizes of partitions
 * </pre>
 *
 * <p>Each distribution is an object with the number of values, percentiles, and bounds.
 */
final class HistogramsApi {
  private final AdministeredNode node;

  HistogramsApi(AdministeredNode node) {
    this.node = node;
  }

  void addTo(AdminServer server) {
    server.get("/v1/proxyhistograms", AdminServer.json(request -> requests()));
    server.get("/v1/tablehistograms", AdminServer.json(this::tables));
  }

  private Object requests() {
    Map<String, Object> answer = new LinkedHashMap<>();
    answer.put("read_micros", of((kind, level) -> kind == RequestKind.READ && !level.isSerial()));
    answer.put(
        "write_micros",
        of((kind, level) ->
            switch (kind) {
              case WRITE, BATCH, COUNTER -> true;
              case READ, RANGE, CONDITIONAL -> false;
            }));
    answer.put("range_micros", of((kind, level) -> kind == RequestKind.RANGE));
    answer.put(
        "cas_read_micros", of((kind, level) -> kind == RequestKind.READ && level.isSerial()));
    answer.put("cas_write_micros", of((kind, level) -> kind == RequestKind.CONDITIONAL));
    return answer;
  }

  /** Describes the latencies of the requests of some kinds and levels. */
  private Map<String, Object> of(BiPredicate<RequestKind, ConsistencyLevel> wanted) {
    return describe(node.clients().requestMicros(wanted));
  }

  private Object tables(Request request) {
    List<Map<String, Object>> answer = new ArrayList<>();
    for (TableMetadata table : TablesApi.wanted(node.metadata(), request)) {
      TableHistograms found = node.engine().tableHistograms(table.id());
      if (found != null) { // otherwise it is about to be created
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("keyspace", table.keyspace());
        entry.put("table", table.name());
        entry.put("read_micros", describe(found.readMicros()));
        entry.put("write_micros", describe(found.writeMicros()));
        entry.put("sstables_per_read", describe(found.sstablesPerRead()));
        entry.put("partition_bytes", describe(found.partitionBytes()));
        entry.put("partition_cells", describe(found.partitionCells()));
        answer.add(entry);
      }
    }
    return answer;
  }

  private static Map<String, Object> describe(Histogram values) {
    Map<String, Object> entry = new LinkedHashMap<>();
    entry.put("count", values.count());
    for (int percent : new int[] {50, 75, 95, 98, 99}) {
      entry.put("p" + percent, values.percentile(percent / 100.0));
    }
    entry.put("min", values.least());
    entry.put("max", values.greatest());
    return entry;
  }
}
