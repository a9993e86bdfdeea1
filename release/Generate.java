import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.lab.AllCommands;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.codegen.docgen.manpage.ManPageGenerator;

/**
 * Writes the files of a release that are derived from others, so that they cannot differ from them.
 * release/assemble runs it in the root of the source tree.
 *
 * @param arguments the unpacked archive, a directory for the sources of the manual, the SBOM, a
 *     directory for the licences of quorate-testing, the unpacked reader of Cassandra's files, the
 *     unpacked Kafka connector
 */
void main(String[] arguments) throws IOException {
  Path home = Path.of(arguments[0]);
  write(home.resolve("quorate.yaml"), configuration(Path.of("docs/guide/configure.md")));
  completion(home.resolve("share"));
  manual(Path.of(arguments[1]));
  Map<String, Object> sbom = JSON.std.mapFrom(new File("lab/commands/target/bom.json"));
  Map<String, String> entries = entries(objects(sbom.get("components")), home.resolve("lib"));
  licences(entries, home, Path.of(arguments[3]));
  addRuntime(sbom);
  write(Path.of(arguments[2]), sbom);
  ownArchive("integrations/migrate/cassandra-reader", "reader of Cassandra's files", Path.of(arguments[4]));
  ownArchive("integrations/kafka-connector", "Kafka connector", Path.of(arguments[5]));
  Set<String> unused = new TreeSet<>(copyrights().keySet());
  unused.removeAll(groupsWithCopyright);
  if (!unused.isEmpty()) {
    throw new IllegalStateException("no library needs " + unused + " in " + copyrightFile);
  }
}

void write(Path file, Map<String, Object> json) throws IOException {
  write(file, JSON.std.with(JSON.Feature.PRETTY_PRINT_OUTPUT).asString(json));
}

void write(Path file, String text) throws IOException {
  Files.createDirectories(file.getParent());
  Files.writeString(file, text);
}

// --- quorate.yaml -----------------------------------------------------------------------------

final Pattern key =
    Pattern.compile("- \\*\\*`(\\w+)`\\*\\* \\((.+), default ([^,]+)\\)\\\\\n((?s:.*))");

/** Turns the list of keys in the guide into comments. DocumentationTest keeps that list true. */
String configuration(Path guide) throws IOException {
  String page = Files.readString(guide);
  StringBuilder yaml =
      new StringBuilder(
          comment(
              "The configuration of a Quorate node. Each key is shown with its default. To change"
                  + " one, remove the '#' before it and restart the node."));
  String keys = page.substring(page.indexOf("\n## All keys\n")).strip();
  for (String block : keys.split("\n\n|\n(?=- )")) {
    Matcher entry = key.matcher(block);
    if (entry.matches()) {
      boolean isLiteral = entry.group(3).matches("`[^`]+`");
      String inWords = isLiteral ? "" : "; default: " + entry.group(3);
      yaml.append('\n').append(comment(entry.group(4) + " (" + entry.group(2) + inWords + ")"));
      yaml.append("# ").append(entry.group(1)).append(':');
      yaml.append(isLiteral ? " " + entry.group(3).replace("`", "") : "").append('\n');
    } else if (block.startsWith("- **`")) {
      throw new IllegalStateException(guide + " has a key in an unknown form: " + block);
    } else if (block.startsWith("### ")) {
      yaml.append("\n\n## ").append(block.substring(4).toUpperCase(Locale.ROOT)).append('\n');
    } else if (!block.startsWith("## ")) {
      yaml.append('\n').append(comment(block));
    }
  }
  return yaml.toString();
}

/** Returns Markdown as lines of plain text. They begin with "##", and keys begin with "#". */
String comment(String markdown) {
  String text =
      markdown
          .replaceAll("\\[([^]]+)]\\(([^)#]*\\.md)[^)]*\\)", "$1 ($2)")
          .replaceAll("\\[([^]]+)]\\(#[^)]*\\)", "$1")
          .replaceAll("\\*([\\w\\s]+)\\*", "$1")
          .replace("`", "")
          .replaceAll("\\s+", " ")
          .strip();
  return text.replaceAll("(.{1,96})(?: |$)", "## $1\n");
}

// --- Completion and manual --------------------------------------------------------------------

void completion(Path share) throws IOException {
  String script = AutoComplete.bash("quorate", AllCommands.commandLine());
  write(share.resolve("bash-completion/completions/quorate"), script);
  // zsh runs this file at the first Tab. The script registers itself for all later ones. It
  // calls compopt, which only bash has.
  write(
      share.resolve("zsh/site-functions/_quorate"),
      "#compdef quorate\ncompopt() { :; }\n"
          + script.replace("alias compopt=complete", "")
          + "_bash_complete -o default -F _complete_quorate\n");
}

void manual(Path directory) throws IOException {
  CommandLine.Model.CommandSpec root = AllCommands.commandLine().getCommandSpec();
  if (ManPageGenerator.generateManPage(directory.toFile(), null, new boolean[0], true, root) != 0) {
    throw new IllegalStateException("the manual was not generated");
  }
}

// --- Licences and SBOM ------------------------------------------------------------------------

@SuppressWarnings("unchecked")
List<Map<String, Object>> objects(Object array) {
  return array == null ? List.of() : (List<Map<String, Object>>) array;
}

/** The texts of the licences, by the names of their files. */
final Map<String, String> texts = new TreeMap<>();

final Path copyrightFile = Path.of("release/copyrights.txt");

/** The groups whose entries in {@link #copyrightFile} were used. */
final Set<String> groupsWithCopyright = new TreeSet<>();

/** Returns the lines of {@link #copyrightFile} for each Maven group. */
Map<String, String> copyrights() throws IOException {
  Map<String, String> byGroup = new TreeMap<>();
  String file = Files.readString(copyrightFile).replaceAll("(?m)^#.*\n", "");
  for (String entry : file.strip().split("\n\n+")) {
    String[] groupsAndLines = (entry + "\n").split("\n", 2);
    for (String group : groupsAndLines[0].split(" ")) {
      byGroup.put(group, groupsAndLines[1]);
    }
  }
  return byGroup;
}

/**
 * Describes each library, by the name of its jar. Moves the texts of the licences from the SBOM
 * into {@link #texts}.
 */
Map<String, String> entries(List<Map<String, Object>> components, Path lib) throws IOException {
  Map<String, String> copyrights = copyrights();
  Map<String, String> entries = new TreeMap<>();
  for (Map<String, Object> component : components) {
    Matcher classifier = Pattern.compile("classifier=([^&]+)").matcher("" + component.get("purl"));
    String jar = component.get("name") + "-" + component.get("version");
    jar += classifier.find() ? "-" + classifier.group(1) : "";
    if (List.of("org.jline", "com.google.re2j").contains(component.get("group"))) {
      // Their poms say "The BSD License" and "Go License", and link to three clauses. The plugin
      // does not recognise that.
      component.put("licenses", List.of(Map.of("expression", "BSD-3-Clause")));
    }
    List<String> names = new ArrayList<>();
    for (Map<String, Object> choice : objects(component.get("licenses"))) {
      names.add(licence(choice));
    }
    if (names.isEmpty()) {
      throw new IllegalStateException(jar + " declares no licence");
    }
    StringBuilder entry = new StringBuilder(jar + ".jar\n  " + String.join(", ", names) + "\n");
    objects(component.get("externalReferences")).stream()
        .filter(reference -> reference.get("type").equals("website"))
        .forEach(reference -> entry.append("  ").append(reference.get("url")).append('\n'));
    String group = (String) component.get("group");
    boolean hasNotices = !notices(lib.resolve(jar + ".jar")).isEmpty();
    if (hasNotices) {
      entry.append("  Its notices are in the directory ").append(jar).append(".\n");
    }
    if (copyrights.containsKey(group)) {
      entry.append(copyrights.get(group));
      groupsWithCopyright.add(group);
    } else if (!hasNotices && !group.equals("io.quorate")) {
      throw new IllegalStateException(
          jar + " has no licence file: add the group " + group + " to " + copyrightFile);
    }
    entries.put(jar + ".jar", entry.toString());
  }
  return entries;
}

/** Writes the licences of the archive, and those of the server inside quorate-testing. */
void licences(Map<String, String> entries, Path home, Path ofTesting) throws IOException {
  Path lib = home.resolve("lib");
  try (Stream<Path> jars = Files.list(lib)) {
    licences(
        entries,
        jars.toList(),
        home.resolve("share/doc/quorate/licenses"),
        """
        Quorate contains the libraries below, unchanged. The Java runtime is OpenJDK (GPL 2.0 with
        the Classpath Exception); its licences are in runtime/legal.
        """);
  }
  try (ZipFile server = new ZipFile("integrations/testing/target/classes/io/quorate/testing/server.zip")) {
    licences(
        entries,
        server.stream().map(jar -> lib.resolve(jar.getName())).toList(),
        ofTesting,
        "The file io/quorate/testing/server.zip contains the libraries below, unchanged.\n");
  }
}

/** Writes the licences and the SBOM of a module that has an archive of its own. */
void ownArchive(String module, String name, Path home) throws IOException {
  Map<String, Object> sbom = JSON.std.mapFrom(new File(module, "target/bom.json"));
  try (Stream<Path> jars = Files.list(home.resolve("lib"))) {
    licences(
        entries(objects(sbom.get("components")), home.resolve("lib")),
        jars.toList(),
        home.resolve("licenses"),
        "The " + name + " contains the libraries below, unchanged.\n");
  }
  write(home.resolve(home.getFileName() + ".cdx.json"), sbom);
}

void licences(Map<String, String> entries, List<Path> jars, Path directory, String heading)
    throws IOException {
  StringBuilder list = new StringBuilder(heading);
  list.append("This directory has the texts of their licences, and the notices from their jars.\n");
  for (Path jar : jars.stream().sorted().toList()) {
    String name = jar.getFileName().toString();
    if (!entries.containsKey(name)) {
      throw new IllegalStateException("the SBOM lacks " + name);
    }
    list.append('\n').append(entries.get(name));
    Path ofJar = directory.resolve(name.replaceAll("\\.jar$", ""));
    for (Map.Entry<String, byte[]> notice : notices(jar).entrySet()) {
      Files.write(Files.createDirectories(ofJar).resolve(notice.getKey()), notice.getValue());
    }
  }
  write(directory.resolve("README"), list.toString());
  for (Map.Entry<String, String> text : texts.entrySet()) {
    if (list.indexOf(text.getKey().replace(".txt", "")) >= 0) {
      write(directory.resolve(text.getKey()), text.getValue());
    }
  }
  for (Matcher named = Pattern.compile("\\((\\S+\\.txt)\\)").matcher(list); named.find(); ) {
    if (!texts.containsKey(named.group(1))) {
      throw new IllegalStateException(copyrightFile + " names the missing text " + named.group(1));
    }
  }
}

/** Returns the name of a licence, and keeps its text if the SBOM has it. */
String licence(Map<String, Object> choice) {
  if (!(choice.get("license") instanceof Map<?, ?> licence)) {
    return (String) choice.get("expression");
  }
  if (licence.remove("text") instanceof Map<?, ?> text) {
    byte[] content = Base64.getDecoder().decode((String) text.get("content"));
    texts.put(licence.get("id") + ".txt", new String(content, StandardCharsets.UTF_8));
  }
  return licence.containsKey("id")
      ? (String) licence.get("id")
      : licence.get("name") + (licence.containsKey("url") ? " <" + licence.get("url") + ">" : "");
}

/** Returns the licence files and the notices in a jar, by name. */
Map<String, byte[]> notices(Path jar) throws IOException {
  Map<String, byte[]> notices = new TreeMap<>();
  try (ZipFile zip = new ZipFile(jar.toFile())) {
    for (ZipEntry entry : zip.stream().toList()) {
      if (entry.getName().matches("(?i)(.*/)?[^/]*(licen[cs]e|notice)[^/]*(?<!\\.class)")) {
        notices.put(entry.getName().replace('/', '_'), zip.getInputStream(entry).readAllBytes());
      }
    }
  }
  return notices;
}

/** Maven does not know the Java runtime. It is made from the JDK that runs this program. */
void addRuntime(Map<String, Object> sbom) {
  Map<String, Object> runtime = new LinkedHashMap<>();
  runtime.put("type", "platform");
  runtime.put("publisher", System.getProperty("java.vendor"));
  runtime.put("name", "openjdk");
  runtime.put("version", Runtime.version().toString());
  runtime.put(
      "licenses", List.of(Map.of("expression", "GPL-2.0-only WITH Classpath-exception-2.0")));
  objects(sbom.get("components")).add(runtime);
}
