package io.quorate.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.node.TestTimeout;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;

/** Headless Chromium with one page, which is driven by the DevTools protocol. */
public final class Browser implements AutoCloseable {
  private final Process process;
  private final HttpClient http = HttpClient.newHttpClient();
  private final BlockingQueue<Map<String, Object>> answers = new LinkedBlockingQueue<>();
  private final List<String> errors = new CopyOnWriteArrayList<>();
  private final List<String> dialogs = new CopyOnWriteArrayList<>();
  private @Nullable WebSocket socket;
  private volatile boolean acceptsDialogs;

  /** Starts the browser. Skips the test if Chromium is not installed. */
  public Browser(Path profile, String... options) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                chromium().toString(),
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--no-proxy-server",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--user-data-dir=" + profile,
                "--remote-debugging-port=0",
                "about:blank"));
    command.addAll(1, List.of(options));
    if (System.getProperty("user.name").equals("root")) {
      command.add(1, "--no-sandbox");
    }
    process =
        new ProcessBuilder(command)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      socket = http.newWebSocketBuilder().buildAsync(newPage(profile), new Receiver()).get();
      send("Runtime.enable", Map.of());
      send("Log.enable", Map.of());
    } catch (Exception | AssertionError e) {
      close();
      throw e;
    }
  }

  private static Path chromium() {
    for (String directory : System.getenv("PATH").split(File.pathSeparator)) {
      Path program = Path.of(directory, "chromium");
      if (Files.isExecutable(program)) {
        return program;
      }
    }
    return abort("needs chromium");
  }

  private URI newPage(Path profile) throws Exception {
    Path portFile = profile.resolve("DevToolsActivePort");
    TestTimeout.await()
        .until(() -> Files.exists(portFile) && Files.readAllLines(portFile).size() == 2);
    URI uri =
        URI.create("http://127.0.0.1:" + Files.readAllLines(portFile).getFirst() + "/json/new");
    HttpRequest request =
        HttpRequest.newBuilder(uri).PUT(HttpRequest.BodyPublishers.noBody()).build();
    String page = http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    return URI.create(String.valueOf(JSON.std.mapFrom(page).get("webSocketDebuggerUrl")));
  }

  private final class Receiver implements WebSocket.Listener {
    private final StringBuilder text = new StringBuilder();

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
      text.append(part);
      if (isLast) {
        received(text.toString());
        text.setLength(0);
      }
      from.request(1);
      return null;
    }

    private void received(String json) {
      try {
        Map<String, Object> message = JSON.std.mapFrom(json);
        if (Objects.equals(message.get("id"), 1)) {
          answers.add(message);
        } else if (acceptsDialogs && "Page.javascriptDialogOpening".equals(message.get("method"))) {
          dialogs.add(String.valueOf(((Map<?, ?>) message.get("params")).get("type")));
          transmit(2, "Page.handleJavaScriptDialog", Map.of("accept", true));
        } else if ("Runtime.exceptionThrown".equals(message.get("method"))
            || json.contains("\"source\":\"security\"")) {
          errors.add(json);
        }
      } catch (IOException e) {
        errors.add(e.toString());
      }
    }
  }

  /** Only the answers to commands with the ID 1 are kept. */
  private synchronized void transmit(int id, String method, Map<String, Object> parameters)
      throws IOException {
    Objects.requireNonNull(socket)
        .sendText(JSON.std.asString(Map.of("id", id, "method", method, "params", parameters)), true)
        .join();
  }

  private Map<?, ?> send(String method, Map<String, Object> parameters) throws Exception {
    transmit(1, method, parameters);
    Map<String, Object> answer = answers.poll(TestTimeout.LIMIT.toSeconds(), TimeUnit.SECONDS);
    assertThat(answer).as(method).containsKey("result");
    return (Map<?, ?>) answer.get("result");
  }

  public void open(String url) throws Exception {
    send("Page.navigate", Map.of("url", url));
  }

  /** Sets the width of the window, in CSS pixels. */
  public void resize(int width) throws Exception {
    send(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", 800, "deviceScaleFactor", 1, "mobile", false));
  }

  /** Types a text into the element that has the focus. */
  public void type(String text) throws Exception {
    send("Input.insertText", Map.of("text", text));
  }

  /** Presses and releases a key, given by its name and its code in {@code KeyboardEvent}. */
  public void press(String key, int keyCode, boolean withControl) throws Exception {
    for (String type : List.of("rawKeyDown", "keyUp")) {
      send(
          "Input.dispatchKeyEvent",
          Map.of(
              "type",
              type,
              "key",
              key,
              "windowsVirtualKeyCode",
              keyCode,
              "modifiers",
              withControl ? 2 : 0));
    }
  }

  /**
   * Presses Enter, so that it also submits a form or presses a button.
   *
   * @param isRepeat true for a further event of a key that is held down
   */
  public void pressEnter(boolean withControl, boolean isRepeat) throws Exception {
    Map<String, Object> event =
        new HashMap<>(Map.of("key", "Enter", "windowsVirtualKeyCode", 13, "autoRepeat", isRepeat));
    event.putAll(withControl ? Map.of("modifiers", 2) : Map.of("text", "\r"));
    for (String type : List.of("keyDown", "keyUp")) {
      event.put("type", type);
      send("Input.dispatchKeyEvent", event);
    }
  }

  /** Presses Tab until an element that matches a CSS selector has the focus. */
  public void tabTo(String selector) throws Exception {
    String hasFocus = "document.activeElement.matches(`" + selector + "`)";
    for (int presses = 0; !Boolean.TRUE.equals(evaluate(hasFocus)); presses++) {
      assertThat(presses).as("presses of Tab to reach " + selector).isLessThan(200);
      press("Tab", 9, false);
    }
  }

  /**
   * Clicks an element with the mouse.
   *
   * @param number 1 for a single click, and 2 for the second half of a double click
   */
  public void clickWithMouse(String selector, int number) throws Exception {
    String box = "document.querySelector(`" + selector + "`).getBoundingClientRect()";
    Object x = Objects.requireNonNull(evaluate(box + ".x + 5"));
    Object y = Objects.requireNonNull(evaluate(box + ".y + 5"));
    for (String type : List.of("mousePressed", "mouseReleased")) {
      send(
          "Input.dispatchMouseEvent",
          Map.of("type", type, "x", x, "y", y, "button", "left", "clickCount", number));
    }
  }

  /** Accepts all dialogs from now on. Returns their types so far, such as {@code beforeunload}. */
  public List<String> acceptDialogs() throws Exception {
    acceptsDialogs = true;
    send("Page.enable", Map.of());
    return List.copyOf(dialogs);
  }

  /** Reloads the page, and waits until the old one is gone. */
  public void reload() throws Exception {
    evaluate("window.isOld = true; setTimeout(() => location.reload())");
    await(() -> assertThat(evaluate("window.isOld ?? document.readyState")).isEqualTo("complete"));
  }

  /** Returns the cookies of the page, each with its attributes. */
  public List<?> cookies() throws Exception {
    return (List<?>) Objects.requireNonNull(send("Network.getCookies", Map.of()).get("cookies"));
  }

  /** Fills in the login form of the console with the keyboard, and sends it. */
  public void logIn(String role, String password) throws Exception {
    await(() -> assertThat(evaluate("document.activeElement?.name")).isEqualTo("role"));
    type(role);
    press("Tab", 9, false);
    type(password);
    pressEnter(false, false);
  }

  /** Runs JavaScript in the page, and returns its value; or its exception as text. */
  public @Nullable Object evaluate(String expression) throws Exception {
    Map<?, ?> answer =
        send("Runtime.evaluate", Map.of("expression", expression, "returnByValue", true));
    Map<?, ?> result = (Map<?, ?>) answer.get("result");
    return result.get(answer.containsKey("exceptionDetails") ? "description" : "value");
  }

  /** Returns the visible text of the elements that match a CSS selector, each in one line. */
  public List<String> texts(String selector) throws Exception {
    Object texts =
        evaluate("[...document.querySelectorAll(`" + selector + "`)].map(each => each.innerText)");
    return ((List<?>) Objects.requireNonNull(texts))
        .stream().map(text -> String.valueOf(text).strip().replaceAll("\\s+", " ")).toList();
  }

  /** Waits for an enabled button with this label, and clicks it. */
  public void click(String label) {
    String click =
        """
        [...document.querySelectorAll('button:not([aria-disabled=true], [hidden])')]
          .filter(button => (button.ariaLabel ?? button.textContent) === '%s')
          .slice(0, 1).map(button => button.click()).length
        """
            .formatted(label);
    await(() -> assertThat(evaluate(click)).as(label).isEqualTo(1));
  }

  /** Returns the text of the first element that matches, even if hidden; empty if none matches. */
  public String text(String selector) throws Exception {
    return String.valueOf(
        evaluate("document.querySelector(`" + selector + "`)?.textContent ?? ''"));
  }

  /** Waits until an assertion about the page holds. Fails at once if a script has failed. */
  public void await(ThrowingRunnable assertion) {
    TestTimeout.await()
        .pollInSameThread()
        .failFast(() -> assertThat(errors).isEmpty())
        .untilAsserted(assertion);
  }

  /** Waits until the page shows some texts. */
  public void awaitText(String... parts) {
    await(() -> assertThat(String.join("", texts("body"))).contains(parts));
  }

  /** Returns the frames of the page, and the files that they have loaded, as text. */
  public String resources() throws Exception {
    send("Page.enable", Map.of());
    return send("Page.getResourceTree", Map.of()).toString();
  }

  /** Returns the uncaught exceptions, and the violations of the content security policy. */
  public List<String> errors() {
    return errors;
  }

  /** Ends all processes of the browser, so that none writes into the profile afterwards. */
  @Override
  public void close() {
    List<ProcessHandle> all =
        Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
    if (socket == null) {
      process.destroy();
    } else {
      // Unlike a signal, this makes the browser delete its files in the temporary directory.
      socket.sendText("{\"id\": 1, \"method\": \"Browser.close\"}", true);
    }
    // A process that has ended has no command, even while nobody has collected its status.
    try {
      TestTimeout.await()
          .until(() -> all.stream().allMatch(each -> each.info().command().isEmpty()));
    } finally {
      all.forEach(ProcessHandle::destroyForcibly);
      http.shutdownNow();
    }
  }
}
