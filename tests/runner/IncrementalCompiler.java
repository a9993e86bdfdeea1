import module java.base;
import module java.compiler;

import javax.tools.ToolProvider;

/**
 * Compiles a source file if its text has changed, or the API of a class that it uses. So an edit
 * inside a method compiles one file, where Maven compiles the module and all modules above it.
 */
final class IncrementalCompiler {
  /**
   * The last compilation of a source file.
   *
   * @param text a hash of the source, the options and the names of the libraries
   * @param usedApis a hash of the APIs that its classes were compiled against
   */
  private record Unit(long text, long usedApis, List<CompiledClass> classes)
      implements Serializable {}

  private final JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
  private final Set<SourceSet> upToDate = new HashSet<>();
  private final Map<String, CompiledClass> classes = new HashMap<>();
  private final List<String> extraOptions;

  private IncrementalCompiler(List<String> extraOptions) {
    this.extraOptions = extraOptions;
  }

  /** Compiles the source sets, and all code that they need. */
  static void compile(List<SourceSet> sets, List<String> extraOptions) throws IOException {
    Path lock = Files.createDirectories(MavenModule.OUTPUT).resolve("lock");
    try (FileChannel channel =
        FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.lock();
      IncrementalCompiler compiler = new IncrementalCompiler(extraOptions);
      for (SourceSet set : sets) {
        compiler.update(set);
      }
    }
  }

  private void update(SourceSet set) throws IOException {
    if (!upToDate.add(set)) {
      return;
    }
    for (SourceSet dependency : set.dependencies()) {
      update(dependency);
    }
    long settings = CompiledClass.hash(options(set) + " " + set.libraries());
    Map<String, Long> texts = new TreeMap<>();
    for (Path source : set.sources()) {
      texts.put(source.toString(), settings + CompiledClass.hash(Files.readString(source)));
    }
    Map<String, Unit> units = load(set);
    units
        .entrySet()
        .removeIf(unit -> !Objects.equals(texts.get(unit.getKey()), unit.getValue().text));
    units.values().forEach(unit -> remember(unit.classes));
    // The first pass compiles the edited files. Each later pass compiles the users of changed APIs.
    do {
      save(set, units);
      List<String> stale =
          texts.keySet().stream().filter(file -> !units.containsKey(file)).toList();
      if (!stale.isEmpty()) {
        Map<String, List<CompiledClass>> compiled = runJavac(set, stale);
        compiled.values().forEach(this::remember);
        compiled.forEach(
            (file, own) -> units.put(file, new Unit(texts.get(file), usedApis(own), own)));
        save(set, units);
      }
    } while (units.values().removeIf(unit -> unit.usedApis != usedApis(unit.classes)));
  }

  private void remember(List<CompiledClass> compiled) {
    compiled.forEach(each -> classes.put(each.name(), each));
  }

  private long usedApis(List<CompiledClass> users) {
    return users.stream()
        .flatMap(user -> user.uses().stream())
        .distinct()
        .mapToLong(this::api)
        .reduce(0, (hash, api) -> 31 * hash + api);
  }

  /** The API of a class includes the members that it inherits. */
  private long api(String name) {
    CompiledClass type = classes.get(name);
    return type == null
        ? 0
        : type.api() + 31 * type.supertypes().stream().mapToLong(this::api).sum();
  }

  private List<String> options(SourceSet set) {
    List<String> options = new ArrayList<>(List.of("-g", "-parameters", "-proc:none", "-Werror"));
    options.add(set.module().property("compiler.lint"));
    if (set.isMain()) {
      options.addAll(List.of("--release", set.module().property("maven.compiler.release")));
    }
    options.addAll(extraOptions);
    return options;
  }

  /** Returns the classes of each source file. */
  private Map<String, List<CompiledClass>> runJavac(SourceSet set, List<String> sources)
      throws IOException {
    System.err.printf(
        "compiling %s: %d %s%n", set, sources.size(), sources.size() == 1 ? "file" : "files");
    List<String> options = options(set);
    options.addAll(List.of("-cp", set.classPath(), "-d", set.classes().toString()));
    Map<Path, String> sourceOfClass = new TreeMap<>();
    try (StandardJavaFileManager files = javac.getStandardFileManager(null, null, null)) {
      JavaFileManager recording =
          new ForwardingJavaFileManager<>(files) {
            @Override
            public JavaFileObject getJavaFileForOutput(
                Location location, String name, JavaFileObject.Kind kind, FileObject source)
                throws IOException {
              JavaFileObject output = super.getJavaFileForOutput(location, name, kind, source);
              sourceOfClass.put(files.asPath(output), source.getName());
              return output;
            }
          };
      var inputs = files.getJavaFileObjectsFromStrings(sources);
      if (!javac.getTask(null, recording, null, options, null, inputs).call()) {
        throw new TestCommand.Failure("cannot compile " + set);
      }
    }
    Map<String, List<CompiledClass>> compiled = new HashMap<>();
    sources.forEach(source -> compiled.put(source, new ArrayList<>()));
    for (Map.Entry<Path, String> output : sourceOfClass.entrySet()) {
      compiled.get(output.getValue()).add(CompiledClass.read(output.getKey()));
    }
    return compiled;
  }

  @SuppressWarnings("unchecked")
  private static Map<String, Unit> load(SourceSet set) {
    try (var in = new ObjectInputStream(new ByteArrayInputStream(Files.readAllBytes(index(set))))) {
      return (Map<String, Unit>) in.readObject();
    } catch (IOException | ClassNotFoundException _) {
      return new HashMap<>(); // there is no complete index, so all files are compiled
    }
  }

  /** Writes the index, and deletes the class files that it does not list. */
  private static void save(SourceSet set, Map<String, Unit> units) throws IOException {
    Files.createDirectories(set.classes());
    try (var out =
        new ObjectOutputStream(new BufferedOutputStream(Files.newOutputStream(index(set))))) {
      out.writeObject(units);
    }
    Set<Path> unlisted = new HashSet<>(SourceSet.files(set.classes(), ".class"));
    for (Unit unit : units.values()) {
      unit.classes.forEach(each -> unlisted.remove(set.classes().resolve(each.name() + ".class")));
    }
    for (Path file : unlisted) {
      Files.delete(file);
    }
  }

  private static Path index(SourceSet set) {
    return set.module().output().resolve(set.kind() + ".index");
  }
}
