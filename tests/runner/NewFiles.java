import module java.base;

/**
 * The files that are not in {@code .ci/old-files.txt}. A list needs no history, so it also works in
 * a shallow clone and in an archive of the sources.
 */
final class NewFiles {
  private static final Set<String> IGNORED = Set.of(".git", ".quorate", "node_modules", "target");
  private static final Pattern SHEBANG = Pattern.compile("#!.*\\b(ba|da)?sh\\b");
  private static final int SHEBANG_BYTES = 80;

  private final List<Path> files = new ArrayList<>();

  /** Finds the new files below a directory, which stands for the root of the repository. */
  NewFiles(Path root) throws IOException {
    Set<Path> old = new HashSet<>();
    for (String line : Files.readAllLines(MavenModule.ROOT.resolve(".ci/old-files.txt"))) {
      if (!line.startsWith("#")) {
        List<String> words = List.of(line.split(" "));
        Path folder = root.resolve(words.getFirst()).normalize();
        words.stream().skip(1).map(folder::resolve).forEach(old::add);
      }
    }
    collect(root);
    files.removeIf(old::contains);
    files.sort(null);
  }

  private void collect(Path directory) throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        if (Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS)) {
          files.add(entry);
        } else if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
            && !IGNORED.contains(entry.getFileName().toString())) {
          collect(entry);
        }
      }
    }
  }

  /**
   * Writes files for a negative control, and finds the new ones among them.
   *
   * @param texts by the path of their file
   */
  static NewFiles planted(String control, Map<String, String> texts) throws IOException {
    Path root = MavenModule.OUTPUT.resolve("planted").resolve(control);
    for (Map.Entry<String, String> text : texts.entrySet()) {
      Path file = root.resolve(text.getKey());
      Files.createDirectories(file.getParent());
      Files.writeString(file, text.getValue());
    }
    return new NewFiles(root);
  }

  List<Path> javaScript() {
    return files.stream().filter(file -> file.toString().matches(".*\\.[cm]?js")).toList();
  }

  List<Path> shellScripts() {
    return files.stream().filter(NewFiles::isShellScript).toList();
  }

  List<Path> tests() {
    return files.stream()
        .filter(file -> file.toString().matches(".*/src/test/java/.*\\.java"))
        .toList();
  }

  private static boolean isShellScript(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      String start = new String(in.readNBytes(SHEBANG_BYTES), StandardCharsets.ISO_8859_1);
      return file.toString().endsWith(".sh") || SHEBANG.matcher(start).lookingAt();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
