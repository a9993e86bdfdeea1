package io.quorate.node.admin;

import io.quorate.node.admin.AdminServer.Reply;
import io.quorate.node.admin.AdminServer.Request;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Serves the files of the console, which are the resources in the directory {@code console}. The
 * head of {@code main.js} lists them.
 *
 * <p>Names and keys come from users. So the browser is told to run only these files, to send
 * requests only to this node, and to refuse each attempt of a script to parse a string as HTML.
 *
 * <p>Safe for concurrent use.
 */
final class ConsolePage implements AdminServer.Route {
  private static final Pattern FILE = Pattern.compile("[a-z-]{1,40}\\.(html|css|js)");

  private static final Map<String, String> HEADERS =
      Map.of(
          "Content-Security-Policy",
          "default-src 'none'; connect-src 'self'; script-src 'self'; style-src 'self';"
              + " img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
              + " require-trusted-types-for 'script'; trusted-types 'none'",
          "Cache-Control",
          "no-cache");

  /** The files that were asked for and exist. Many nodes never show the console. */
  private final Map<String, Reply> files = new ConcurrentHashMap<>();

  @Override
  public void handle(Request request, Consumer<Reply> reply) {
    String name = Objects.requireNonNullElse(request.parameter("id"), "index.html");
    Reply file =
        FILE.matcher(name).matches() ? files.computeIfAbsent(name, ConsolePage::read) : null;
    reply.accept(file != null ? file : Reply.error(404, "the console has no such file"));
  }

  private static @Nullable Reply read(String name) {
    try (InputStream in = ConsolePage.class.getResourceAsStream("console/" + name)) {
      if (in == null) {
        return null;
      }
      String extension = name.substring(name.indexOf('.') + 1);
      String type = extension.equals("js") ? "javascript" : extension;
      String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return new Reply(200, "text/" + type + "; charset=utf-8", text, HEADERS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
