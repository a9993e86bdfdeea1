import module java.base;

/** ESLint for the new JavaScript files, and ShellCheck for the new shell scripts. */
final class ScriptLint {
  private static final Path ESLINT_SOURCE = MavenModule.ROOT.resolve(".ci/eslint");
  private static final Path ESLINT = MavenModule.OUTPUT.resolve("eslint");

  private ScriptLint() {}

  static void check(NewFiles files) throws IOException, InterruptedException {
    installEslint();
    checkThatBothWork();
    eslint(files).requireNone("ESLint");
    shellCheck(files).requireNone("ShellCheck");
    IO.println(
        "lint: ESLint has passed %d new files, and ShellCheck %d"
            .formatted(files.javaScript().size(), files.shellScripts().size()));
  }

  /** Installs the versions of the lock file, unless an earlier run has. */
  private static void installEslint() throws IOException, InterruptedException {
    Files.createDirectories(ESLINT);
    for (String name : List.of("package.json", "package-lock.json", "eslint.config.js")) {
      Files.copy(
          ESLINT_SOURCE.resolve(name), ESLINT.resolve(name), StandardCopyOption.REPLACE_EXISTING);
    }
    Path lock = ESLINT.resolve("package-lock.json");
    Path installed = ESLINT.resolve("node_modules/installed-lock.json");
    if (!Files.exists(installed) || Files.mismatch(lock, installed) >= 0) {
      run(ESLINT, List.of("npm", "ci", "--engine-strict", "--ignore-scripts", "--no-audit"))
          .requireNone("the installation of ESLint");
      Files.copy(lock, installed);
    }
  }

  private static void checkThatBothWork() throws IOException, InterruptedException {
    String script = "#!/bin/sh\nrm $1\n";
    String page = "export const home = process.env.HOME;\n";
    NewFiles planted =
        NewFiles.planted(
            "scripts",
            Map.of(
                "docker/build.sh", script,
                "docker/planted", script,
                "docs/site/search.js", "missing();\n",
                "page/src/main/resources/planted.js", page));
    shellCheck(planted).requirePlanted("ShellCheck", "build.sh", "docker/planted", "SC2086");
    eslint(planted).requirePlanted("ESLint", "search.js", "planted.js", "no-undef");
  }

  private static Findings eslint(NewFiles files) throws InterruptedException {
    String program = ESLINT.resolve("node_modules/eslint/bin/eslint.js").toString();
    String config = "--config=" + ESLINT.resolve("eslint.config.js");
    return check(files.javaScript(), "node", program, config, "--max-warnings=0");
  }

  private static Findings shellCheck(NewFiles files) throws InterruptedException {
    return check(files.shellScripts(), "shellcheck", "--external-sources");
  }

  private static Findings check(List<Path> files, String... checker) throws InterruptedException {
    List<String> command = new ArrayList<>(List.of(checker));
    files.forEach(file -> command.add(MavenModule.ROOT.relativize(file).toString()));
    return files.isEmpty() ? Findings.NONE : run(MavenModule.ROOT, command);
  }

  private static Findings run(Path directory, List<String> command) throws InterruptedException {
    try {
      Process process =
          new ProcessBuilder(command)
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Findings(process.waitFor() == 0, output);
    } catch (IOException e) {
      throw new TestCommand.Failure(
          e.getMessage() + "\nInstall Node.js 26 and ShellCheck; .ci/install does that on Debian.");
    }
  }
}
