package io.quorate.tools.demo;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.File;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A page in headless Chromium, driven by the DevTools protocol. Not thread-safe. */
final class HeadlessBrowser implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
  private final HttpClient http = HttpClient.newHttpClient();
  private final Process process;
  private final WebSocket socket;

  /** Returns the program of the browser, and skips the test if there is none. */
  static Path program() {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
        .map(directory -> Path.of(directory, "chromium"))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseGet(() -> abort("needs chromium"));
  }

  HeadlessBrowser(Path program, Path profile, String url) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                program.toString(),
                "--headless",
                "--disable-gpu",
                "--no-first-run",
                "--no-proxy-server",
                "--disable-background-networking",
                "--disable-component-update",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile));
    if (System.getProperty("user.name").equals("root")) {
      command.add("--no-sandbox");
    }
    process =
        new ProcessBuilder(command)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      socket = open(profile.resolve("DevToolsActivePort"), url);
    } catch (Exception e) {
      close();
      throw e;
    }
  }

  private WebSocket open(Path portFile, String url) throws Exception {
    await()
        .atMost(LIMIT)
        .until(() -> Files.exists(portFile) && Files.readAllLines(portFile).size() > 1);
    String port = Files.readAllLines(portFile).getFirst();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/json/new?" + url))
            .PUT(HttpRequest.BodyPublishers.noBody())
            .build();
    Map<String, Object> page =
        JSON.std.mapFrom(http.send(request, HttpResponse.BodyHandlers.ofString()).body());
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          private final StringBuilder message = new StringBuilder();

          @Override
          public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
            message.append(part);
            if (isLast) {
              messages.add(message.toString());
              message.setLength(0);
            }
            return WebSocket.Listener.super.onText(from, part, isLast);
          }
        };
    return http.newWebSocketBuilder()
        .buildAsync(URI.create(String.valueOf(page.get("webSocketDebuggerUrl"))), listener)
        .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  /** Returns the value of a JavaScript expression as text; empty if it has none. */
  String evaluate(String expression) throws Exception {
    Map<String, Object> call =
        Map.of("id", 1, "method", "Runtime.evaluate", "params", Map.of("expression", expression));
    socket.sendText(JSON.std.asString(call), true).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    Object value =
        JSON.std.anyFrom(
            Objects.requireNonNull(
                messages.poll(LIMIT.toSeconds(), TimeUnit.SECONDS), "no answer"));
    for (String field : List.of("result", "result", "value")) {
      value = value instanceof Map<?, ?> fields ? fields.get(field) : null;
    }
    return Objects.toString(value, "");
  }

  String text(String selector) throws Exception {
    return evaluate("document.querySelector('" + selector + "')?.textContent");
  }

  /** Waits for an enabled button with this label, and clicks it. */
  void press(String label) {
    String click =
        """
        [...document.querySelectorAll('button:not([aria-disabled=true], [hidden])')]
          .filter(button => (button.ariaLabel ?? button.textContent) === '%s')
          .slice(0, 1).map(button => button.click()).length
        """
            .formatted(label);
    await(label).atMost(LIMIT).until(() -> evaluate(click).equals("1"));
  }

  @Override
  public void close() {
    List<ProcessHandle> all =
        Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
    all.forEach(ProcessHandle::destroyForcibly);
    process.onExit().join();
    http.shutdownNow();
  }
}
