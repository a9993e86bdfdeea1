package io.quorate.admin.http;

import io.quorate.admin.api.TableAnswers;
import io.quorate.admin.api.TableAnswers.Distribution;
import io.quorate.admin.api.TableAnswers.RequestDistributions;
import io.quorate.admin.api.TableAnswers.TableDistributions;
import io.quorate.admin.http.AdminServer.Request;
import io.quorate.cql.request.RequestKind;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.node.clients.CqlServer;
import io.quorate.node.core.NodeCore;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.sstable.table.TableHistograms;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;

/** The distribution of latencies and sizes since the start of the node. */
record HistogramsApi(NodeCore node, CqlServer clients) {
  void addTo(AdminServer server) {
    server.answer(TableAnswers.PROXY_HISTOGRAMS, request -> requests());
    server.add(TableAnswers.TABLE_HISTOGRAMS, AdminServer.json(this::tables));
  }

  private RequestDistributions requests() {
    Set<RequestKind> writes = Set.of(RequestKind.WRITE, RequestKind.BATCH, RequestKind.COUNTER);
    return new RequestDistributions(
        of((kind, level) -> kind == RequestKind.READ && !level.isSerial()),
        of((kind, level) -> writes.contains(kind)),
        of((kind, level) -> kind == RequestKind.RANGE),
        of((kind, level) -> kind == RequestKind.READ && level.isSerial()),
        of((kind, level) -> kind == RequestKind.CONDITIONAL));
  }

  private Distribution of(BiPredicate<RequestKind, ConsistencyLevel> wanted) {
    return Distribution.of(clients.requestMicros(wanted));
  }

  private List<TableDistributions> tables(Request request) {
    List<TableDistributions> answer = new ArrayList<>();
    for (TableMetadata table : TablesApi.wanted(node.metadata(), request)) {
      TableHistograms found = node.engine().status().tableHistograms(table.id());
      if (found != null) { // otherwise it is about to be created
        answer.add(
            new TableDistributions(
                table.keyspace(),
                table.name(),
                Distribution.of(found.readMicros()),
                Distribution.of(found.writeMicros()),
                Distribution.of(found.sstablesPerRead()),
                Distribution.of(found.partitionBytes()),
                Distribution.of(found.partitionCells())));
      }
    }
    return answer;
  }
}
