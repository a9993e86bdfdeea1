import module java.base;

/**
 * A module of the root {@code pom.xml}.
 *
 * @param name its folder, such as {@code sstable}
 */
record MavenModule(String name) {
  static final Path ROOT = Path.of("").toAbsolutePath();

  /** The tests and the lint each have their own classes, apart from those of Maven. */
  static final Path OUTPUT = ROOT.resolve(System.getProperty("output", "target/test"));

  static final List<MavenModule> ALL =
      values(ROOT, "module").distinct().map(MavenModule::new).toList();

  static MavenModule named(String name) {
    return ALL.stream()
        .filter(module -> module.isCalled(name))
        .findFirst()
        .orElseThrow(() -> new TestCommand.Failure("pom.xml has no module " + name));
  }

  boolean isCalled(String other) {
    return Path.of(name).endsWith(other);
  }

  Path directory() {
    return ROOT.resolve(name);
  }

  Path output() {
    return OUTPUT.resolve(name);
  }

  SourceSet main() {
    return new SourceSet(this, "main");
  }

  SourceSet tests() {
    return new SourceSet(this, "test");
  }

  /** Returns the Java files that are not generated, also programs that run from their source. */
  List<Path> writtenSources() throws IOException {
    List<Path> files = new ArrayList<>();
    for (String folder : List.of("src/main/java", "src/test/java")) {
      files.addAll(SourceSet.files(directory().resolve(folder), ".java"));
    }
    try (DirectoryStream<Path> programs = Files.newDirectoryStream(directory(), "*.java")) {
      programs.forEach(files::add);
    }
    return files;
  }

  /** Returns the first value of a property in this module's pom, or else in the root pom. */
  String property(String property) {
    return Stream.concat(values(directory(), property), values(ROOT, property))
        .findFirst()
        .orElseThrow();
  }

  private static Stream<String> values(Path directory, String element) {
    try {
      return Pattern.compile("<" + element + ">([^<]*)<")
          .matcher(Files.readString(directory.resolve("pom.xml")))
          .results()
          .map(match -> match.group(1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the libraries and the outputs of other modules that Maven gives to the tests. */
  List<Path> dependencies() throws IOException {
    String entries = Files.readString(classPathFile());
    return Stream.of(entries.split(File.pathSeparator)).map(Path::of).toList();
  }

  private Path classPathFile() {
    return directory().resolve("target/class-path.txt");
  }

  /** Lets Maven resolve the dependencies and generate the parser, if their inputs have changed. */
  static void resolveAll() throws IOException, InterruptedException {
    StringBuilder inputs = new StringBuilder(ROOT + Files.readString(ROOT.resolve("pom.xml")));
    for (MavenModule module : ALL) {
      inputs.append(Files.readString(module.directory().resolve("pom.xml")));
      for (Path grammar : SourceSet.files(module.directory().resolve("src/main/antlr4"), ".g4")) {
        inputs.append(Files.readString(grammar));
      }
    }
    Path resolved = Files.createDirectories(OUTPUT).resolve("resolved.txt");
    if (Files.exists(resolved)
        && Files.readString(resolved).contentEquals(inputs)
        && ALL.stream().allMatch(module -> Files.exists(module.classPathFile()))) {
      return;
    }
    System.err.println("asking Maven for the class paths");
    Files.deleteIfExists(resolved);
    Process maven = maven("-q", "-Pclass-paths", "test-compile").redirectErrorStream(true).start();
    byte[] output = maven.getInputStream().readAllBytes();
    if (maven.waitFor() != 0) {
      throw new TestCommand.Failure(
          "Maven could not resolve the class paths:\n" + new String(output));
    }
    Files.writeString(resolved, inputs);
  }

  static ProcessBuilder maven(String... arguments) {
    ProcessBuilder maven = new ProcessBuilder(".mvn/maven", "-B", "-ntp");
    maven.command().addAll(List.of(arguments));
    return maven;
  }
}
