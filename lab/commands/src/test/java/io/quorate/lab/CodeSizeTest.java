package io.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If this breaks, a method or the project has become too large to read. */
@Tag("ci")
class CodeSizeTest {
  private static final int MAX_LINES = 100;

  /**
   * The budget for all main code. Only the fix of a loss or of a wrong answer may raise it. Any
   * other change takes something out first. Denser code and fewer comments do not count.
   */
  private static final long MAX_TOTAL_LINES = 314_600;

  @Test
  void theMainCodeStaysWithinItsBudget() throws IOException {
    long lines = 0;
    for (Path source : mainSources()) {
      lines += Files.readAllLines(source).size();
    }
    assertThat(lines).isBetween(1L, MAX_TOTAL_LINES);
  }

  /** A codec may be longer: it has one case for each kind of message. */
  @Test
  void methodsAreShort() throws IOException {
    List<Path> sources =
        mainSources().stream().filter(file -> !file.toString().endsWith("Codec.java")).toList();
    assertThat(longMethods(sources)).isEmpty();
  }

  /** Negative control. */
  @Test
  void theCheckDetectsALongMethod(@TempDir Path directory) throws IOException {
    String source =
        "class Outer { class Inner { void fits() {%s} void tooLong() {%s} } }"
            .formatted("\n".repeat(MAX_LINES - 1), "\n".repeat(MAX_LINES));
    Path file = Files.writeString(directory.resolve("Outer.java"), source);
    assertThat(longMethods(List.of(file))).isEqualTo(Map.of("Inner.tooLong", 101L));
  }

  /** Returns the Java files of all modules, without the tests. */
  private static List<Path> mainSources() throws IOException {
    List<Path> sources = new ArrayList<>();
    for (Path root : MainSources.roots()) {
      try (Stream<Path> files = Files.walk(root)) {
        files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
      }
    }
    return sources;
  }

  /** Returns the lines of each body that has too many. Constructors count as methods. */
  private static Map<String, Long> longMethods(List<Path> sources) throws IOException {
    Map<String, Long> found = new TreeMap<>();
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null,
                  files,
                  null,
                  List.of("-proc:none"),
                  null,
                  files.getJavaFileObjectsFromPaths(sources));
      SourcePositions positions = Trees.instance(task).getSourcePositions();
      for (CompilationUnitTree unit : task.parse()) {
        new TreeScanner<Void, String>() {
          @Override
          public Void visitClass(ClassTree type, String outer) {
            return super.visitClass(type, type.getSimpleName().toString());
          }

          @Override
          public Void visitMethod(MethodTree method, String type) {
            if (method.getBody() != null) {
              long first =
                  unit.getLineMap()
                      .getLineNumber(positions.getStartPosition(unit, method.getBody()));
              long last =
                  unit.getLineMap()
                      .getLineNumber(positions.getEndPosition(unit, method.getBody()) - 1);
              if (last - first + 1 > MAX_LINES) {
                found.put(type + "." + method.getName(), last - first + 1);
              }
            }
            return super.visitMethod(method, type);
          }
        }.scan(unit, "");
      }
    }
    return found;
  }
}
