package io.quorate.admin.http;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.http.AdminServer.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Serves the files of the console, which are the resources in the directory {@code console}, and
 * the libraries that it uses, which are WebJars. The head of {@code main.js} lists the files.
 *
 * <p>Names and keys come from users. So the browser is told to run only these files, to send
 * requests only to this node, and to refuse each attempt of a script to parse a string as HTML.
 *
 * <p>Safe for concurrent use.
 */
final class ConsolePage {
  /** The groups are the directory, the name of the file, and its extension. */
  private static final Pattern PATH = Pattern.compile("(.*/)([\\w.-]{1,60}\\.(html|css|js))");

  private static final Map<String, String> HEADERS =
      Map.of(
          "Content-Security-Policy",
          "default-src 'none'; connect-src 'self'; script-src 'self'; style-src 'self';"
              + " img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
              + " require-trusted-types-for 'script'; trusted-types 'none'",
          "Cache-Control",
          "no-cache");

  /** The resource directory behind each path. A library has the path {@code /webjars/<name>/}. */
  private static final Map<String, Supplier<String>> DIRECTORIES =
      Map.of(
          "/console/", () -> "/io/quorate/admin/http/console/",
          "/webjars/codemirror/", () -> webJar("org.webjars.npm", "codemirror") + "lib/",
          "/webjars/codemirror-hint/",
              () -> webJar("org.webjars.npm", "codemirror") + "addon/hint/",
          "/webjars/uplot/", () -> webJar("org.webjars.npm", "uplot") + "dist/");

  /** The files that were asked for and exist, by path. Many nodes never show the console. */
  private final Map<String, Reply> files = new ConcurrentHashMap<>();

  void addTo(AdminServer server) {
    server.add(
        AdminRoute.get("/", Object.class),
        (request, reply) -> reply.accept(file("/console/index.html")));
    for (String directory : DIRECTORIES.keySet()) {
      server.add(
          AdminRoute.get(directory + "*", Object.class),
          (request, reply) -> reply.accept(file(directory + request.required("id"))));
    }
  }

  /** Returns the file with a path such as {@code /console/main.js}, or the error 404. */
  Reply file(String path) {
    Reply file = files.computeIfAbsent(path, ConsolePage::read);
    return file != null ? file : Reply.error(404, "the console has no such file");
  }

  private static @Nullable Reply read(String path) {
    Matcher parts = PATH.matcher(path);
    Supplier<String> directory = parts.matches() ? DIRECTORIES.get(parts.group(1)) : null;
    if (directory == null) {
      return null;
    }
    try (InputStream in = ConsolePage.class.getResourceAsStream(directory.get() + parts.group(2))) {
      if (in == null) {
        return null;
      }
      String type = parts.group(3).equals("js") ? "javascript" : parts.group(3);
      String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return new Reply(200, "text/" + type + "; charset=utf-8", text, HEADERS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the resource directory of a WebJar. Its name has the version, which the jar states. */
  private static String webJar(String group, String artifact) {
    String description = "/META-INF/maven/" + group + "/" + artifact + "/pom.properties";
    Properties properties = new Properties();
    try (InputStream in = ConsolePage.class.getResourceAsStream(description)) {
      if (in == null) {
        throw new IllegalArgumentException("the class path lacks the WebJar " + artifact);
      }
      properties.load(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return "/META-INF/resources/webjars/%s/%s/".formatted(artifact, properties.get("version"));
  }
}
