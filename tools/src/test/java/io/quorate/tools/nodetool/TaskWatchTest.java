package io.quorate.tools.nodetool;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.quorate.admin.api.Json;
import io.quorate.admin.api.TaskAnswers.Task;
import io.quorate.admin.api.TaskAnswers.Work;
import io.quorate.tools.cli.AdminClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** If this breaks, a script gets an error for a compaction that continues. */
class TaskWatchTest {

  /** Tests have no terminal, like scripts. */
  @Test
  void withoutATerminalNoProgressIsPrinted() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1);
    int[] looks = {0};
    server.createContext(
        "/v1/tasks/7",
        exchange -> {
          String state = ++looks[0] < 3 ? "RUNNING" : "DONE";
          byte[] body =
              Json.write(new Task(7, new Work("compaction", "k.t", state, 0, 0), 0, null, null))
                  .getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    try {
      StringWriter progress = new StringWriter();
      AdminClient node = new AdminClient("127.0.0.1", server.getAddress().getPort(), 10_000);
      List<Task> over = new TaskWatch(node, new PrintWriter(progress)).awaitEnd(List.of(7L));
      assertThat(over).singleElement().extracting(task -> task.work().state()).isEqualTo("DONE");
      assertThat(looks[0]).isEqualTo(3);
      assertThat(progress.toString()).isEmpty();
    } finally {
      server.stop(0);
    }
  }
}
