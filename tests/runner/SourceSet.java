import module java.base;

/**
 * The main code or the tests of a module.
 *
 * @param kind the folder in {@code src}: "main" or "test"
 */
record SourceSet(MavenModule module, String kind) {
  /** Returns the directory of the compiled classes. It has the same name as Maven's. */
  Path classes() {
    return module.output().resolve(isMain() ? "classes" : "test-classes");
  }

  boolean isMain() {
    return kind.equals("main");
  }

  Path folder(String name) {
    return module.directory().resolve("src").resolve(kind).resolve(name);
  }

  List<Path> sources() throws IOException {
    List<Path> sources = new ArrayList<>(files(folder("java"), ".java"));
    if (isMain()) {
      sources.addAll(files(module.directory().resolve("target/generated-sources/antlr4"), ".java"));
    }
    return sources;
  }

  /** Returns the source sets that must be compiled before this one. */
  List<SourceSet> dependencies() throws IOException {
    List<SourceSet> sets = new ArrayList<>(isMain() ? List.of() : List.of(module.main()));
    for (Path entry : module.dependencies()) {
      sourceOf(entry).filter(set -> set.isMain() || !isMain()).ifPresent(sets::add);
    }
    return sets;
  }

  List<Path> libraries() throws IOException {
    return module.dependencies().stream()
        .filter(entry -> sourceOf(entry).isEmpty() && entry.toString().endsWith(".jar"))
        .toList();
  }

  /** Resources are not copied: their folders are on the class path. */
  String classPath() throws IOException {
    List<Path> entries = new ArrayList<>(List.of(classes(), folder("resources")));
    for (SourceSet set : dependencies()) {
      entries.add(set.classes());
      if (set.isMain()) {
        entries.add(set.folder("resources"));
      }
    }
    entries.addAll(libraries());
    return entries.stream()
        .filter(Files::exists)
        .map(Path::toString)
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** Returns the folders of these tests, and of the test helpers of other modules that they use. */
  String testSourcePath() throws IOException {
    return Stream.concat(Stream.of(this), dependencies().stream().filter(set -> !set.isMain()))
        .map(set -> set.folder("java").toString())
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** Returns the source set from which Maven makes an entry of a class path. */
  private static Optional<SourceSet> sourceOf(Path entry) {
    boolean isTests = entry.endsWith("test-classes") || entry.toString().endsWith("-tests.jar");
    return MavenModule.ALL.stream()
        .filter(module -> entry.startsWith(module.directory().resolve("target")))
        .map(module -> isTests ? module.tests() : module.main())
        .findFirst();
  }

  static List<Path> files(Path directory, String suffix) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  @Override
  public String toString() {
    return isMain() ? module.name() : "the tests of " + module.name();
  }
}
