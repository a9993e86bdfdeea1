import module java.base;

/**
 * Tests that run together in one JVM.
 *
 * @param classes their full names
 * @param methodPrefix empty for all methods
 * @param tagOptions the options of JUnit that include or exclude tags
 * @param needsJars true for classes whose names end with IT. Only Maven can package their jars
 */
record Selection(
    MavenModule module,
    List<String> classes,
    String methodPrefix,
    List<String> tagOptions,
    boolean needsJars) {

  /**
   * Finds the tests of each name. Fails if a name has none.
   *
   * @param groups the tags that a package or a module runs besides its basic tests
   */
  static List<Selection> of(List<String> names, List<String> groups) throws IOException {
    Map<Selection, Set<String>> classes = new LinkedHashMap<>();
    for (String name : names) {
      List<Selection> found = new ArrayList<>();
      for (MavenModule module : MavenModule.ALL) {
        for (Path source : module.tests().sources()) {
          select(module, source, name, groups).ifPresent(found::add);
        }
      }
      if (found.isEmpty()) {
        throw new TestCommand.Failure(
            "no test class, package or module is called " + name + "; see ./test --help");
      }
      for (Selection each : found) {
        classes.computeIfAbsent(each.with(List.of()), _ -> new TreeSet<>()).addAll(each.classes);
      }
    }
    return classes.entrySet().stream().map(each -> each.getKey().with(each.getValue())).toList();
  }

  private Selection with(Collection<String> classes) {
    return new Selection(module, List.copyOf(classes), methodPrefix, tagOptions, needsJars);
  }

  private static Optional<Selection> select(
      MavenModule module, Path source, String name, List<String> groups) throws IOException {
    String type =
        source
            .toString()
            .replace(File.separatorChar, '.')
            .replaceAll("^.*\\.test\\.java\\.|\\.java$", "");
    if (name.startsWith("tag:")) {
      String tag = name.substring("tag:".length());
      if (tag.equals("manual")) {
        throw new TestCommand.Failure("manual tests may overwrite files; name each one itself");
      }
      return Files.readString(source).contains("@Tag(\"" + tag + "\")") && type.endsWith("Test")
          ? Optional.of(
              new Selection(module, List.of(type), "", List.of("--include-tag=" + tag), false))
          : Optional.empty();
    }
    String[] parts = name.split("#", 2);
    String method = parts.length == 2 ? parts[1] : "";
    List<String> excluded = new ArrayList<>(List.of(module.property("test.excluded").split(",")));
    if (("." + type).endsWith("." + parts[0])) {
      String text = Files.readString(source);
      if (!text.contains("void " + method)) {
        return Optional.empty();
      }
      // A test with the tag "manual" may overwrite files, so it runs only if it is named itself.
      boolean namesManual = !method.isEmpty() || text.contains("\n@Tag(\"manual\")");
      excluded = namesManual ? List.of() : List.of("manual");
    } else if (type.endsWith("Test") && contains(name, module, type)) {
      excluded.removeAll(groups);
    } else {
      return Optional.empty();
    }
    List<String> options = excluded.stream().map(tag -> "--exclude-tag=" + tag).toList();
    return Optional.of(new Selection(module, List.of(type), method, options, type.endsWith("IT")));
  }

  /** Tells if a class is in the named module or, if no module has that name, in the package. */
  private static boolean contains(String name, MavenModule module, String type) {
    return MavenModule.ALL.stream().anyMatch(each -> each.isCalled(name))
        ? module.isCalled(name)
        : ("." + type).contains("." + name + ".");
  }
}
