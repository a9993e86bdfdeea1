package io.quorate.tools.shell;

import io.quorate.admin.api.AdminRoute;
import io.quorate.admin.api.ClusterAnswers;
import io.quorate.admin.api.ClusterAnswers.GossipState;
import io.quorate.admin.api.ClusterAnswers.InitProgress;
import io.quorate.admin.api.ClusterAnswers.InitState;
import io.quorate.client.SessionBuilder;
import io.quorate.tools.cli.AdminClient;
import io.quorate.tools.cli.ClientCredentials;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.ErrorText;
import io.quorate.tools.cli.Launcher;
import io.quorate.tools.cli.Pause;
import io.quorate.tools.cli.QuorateCommand;
import io.quorate.tools.cli.Screen;
import io.quorate.tools.cluster.Contact;
import io.quorate.tools.cluster.CredentialOptions;
import io.quorate.tools.cluster.InstalledNode;
import io.quorate.tools.cluster.ProfileOption;
import io.quorate.tools.cluster.ScriptFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code quorate init-scripts}. Before each file, the command records its name in the metadata
 * ring, with a compare-and-set. So only one of several commands runs the scripts, and a file that
 * was interrupted is known. Only a user repeats statements, because they may not be idempotent.
 */
@Command(
    name = "init-scripts",
    sortOptions = false,
    description = {
      "Runs CQL scripts once for a new cluster, or continues them after a failure.",
      "The Docker image and 'up --init' run this for you."
    })
public final class InitScriptsCommand extends QuorateCommand {
  private static final Path IMAGE_SCRIPTS = Path.of("/docker-entrypoint-initdb.d");
  private static final Path IMAGE_CONFIG = Path.of("/var/lib/quorate/quorate.yaml");

  /** The image creates this file beside the data if it finds the cluster without keyspaces. */
  private static final String DUE_MARKER = "init-due";

  private static final String END = "end";
  private static final Pattern PLACE = Pattern.compile("(.+?)(?::([1-9]\\d{0,8}))?");
  private static final Duration REQUEST_LIMIT = Duration.ofMinutes(1);
  private static final Duration WAIT_LIMIT = Duration.ofMinutes(10);
  private static final long POLL_MILLIS = 250;

  @Parameters(
      paramLabel = "FILE",
      description = "scripts, or directories of them (default: those of this container)")
  private List<Path> paths = new ArrayList<>();

  @Option(
      names = "--from",
      paramLabel = "NAME[:LINE]",
      description = "continue with this script and line; 'end' declares the scripts done")
  private @Nullable String from;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "wait until the cluster has this many nodes")
  private int nodes = 1;

  @Option(names = "--dir", description = "directory of a cluster started with 'up --dir'")
  private @Nullable Path dir;

  /** The node has just started, so no earlier command of its container is running. */
  @Option(names = "--at-start", hidden = true)
  private boolean isAtStart;

  @Mixin private ProfileOption profile = new ProfileOption();

  @Mixin private CredentialOptions login = new CredentialOptions();

  @Override
  public Integer call() throws IOException {
    if (!paths.isEmpty()) {
      Contact contact = profile.contact(dir);
      return new Run(
              contact,
              profile.credentials(login, dir, contact.host(), contact.adminPort()),
              profile.credentials(login, dir, contact.host(), contact.nativePort()),
              false)
          .run();
    }
    require(
        dir == null && !profile.isChosen(null) && IMAGE_CONFIG.toFile().exists(),
        "name the scripts");
    InstalledNode node = InstalledNode.read(IMAGE_CONFIG);
    Contact contact = node.contactInContainer();
    return new Run(
            contact,
            node.loginInContainer(login, contact.adminPort(), System.getenv()),
            node.loginInContainer(login, contact.nativePort(), System.getenv()),
            Files.exists(node.config().dataDirectory().resolveSibling(DUE_MARKER)))
        .run();
  }

  /** Returns the two ways on from scripts that have stopped. */
  private String advice(String place) {
    String command = Launcher.command() + " init-scripts --from " + Launcher.quoted(place);
    if (paths.isEmpty()) {
      return "remove the cause, and continue in the container: "
          + command
          + "\nor start afresh: delete the volumes of all nodes";
    }
    String cluster = dir == null ? "" : " --dir " + Launcher.quoted(dir.toString());
    String files =
        String.join(" ", paths.stream().map(path -> Launcher.quoted(path.toString())).toList());
    String afresh = "%nor start afresh: %s down --delete%s".formatted(Launcher.command(), cluster);
    return "remove the cause, and continue: %s%s %s%s"
        .formatted(command, cluster, files, profile.isChosen(dir) ? "" : afresh);
  }

  /** Fails if a line, counted from 1, is beyond the end of a script. */
  private static void requireLine(Path file, int line) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      if (line > Math.max(1, Script.of(in, file.toString()).survey().lines())) {
        throw new CommandFailed(file + " has no line " + line);
      }
    }
  }

  /** One attempt, through one node. */
  private final class Run {
    private final String id = UUID.randomUUID().toString();
    private final AdminClient admin;
    private final SessionBuilder sessions;
    private InitProgress progress;

    Run(Contact contact, ClientCredentials forAdmin, ClientCredentials forCql, boolean isDue) {
      admin = contact.admin(REQUEST_LIMIT, forAdmin);
      sessions =
          forCql
              .session()
              .contactPoint(contact.host(), contact.nativePort())
              .onlyContactPoints()
              .connectTimeout(REQUEST_LIMIT)
              .requestTimeout(REQUEST_LIMIT);
      progress = admin.send(ClusterAnswers.INIT_PROGRESS.with("due", isDue));
    }

    int run() throws IOException {
      if (progress.state().isFinal()) {
        return notRun();
      }
      if (progress.state() != InitState.DUE && from == null) {
        return unfinished();
      }
      require(
          progress.state() != InitState.DUE || from == null,
          "the init scripts have not begun: leave out --from");
      List<Path> files = ScriptFiles.of(paths.isEmpty() ? List.of(IMAGE_SCRIPTS) : paths);
      int line = 1;
      if (END.equals(from)) {
        files = List.of();
      } else if (from != null) {
        Matcher place = PLACE.matcher(from);
        String first = place.matches() ? place.group(1) : "";
        files = files.stream().dropWhile(file -> !ScriptFiles.name(file).equals(first)).toList();
        require(!files.isEmpty(), "--from: no script has the name '" + first + "'");
        line = Integer.parseInt(Objects.requireNonNullElse(place.group(2), "1"));
        requireLine(files.getFirst(), line);
      } else {
        awaitNodes();
      }
      return run(files, line);
    }

    private int run(List<Path> files, int firstLine) {
      int line = firstLine;
      for (Path file : files) {
        String name = ScriptFiles.name(file);
        boolean isFirst = progress.state() == InitState.DUE;
        String place = line == 1 ? name : name + ":" + line;
        try {
          if (!record(InitState.RUNNING, place)) {
            return progress.state().isFinal() ? notRun() : overtaken(isFirst);
          }
        } catch (CommandFailed e) {
          return failed(ErrorText.describe(e), isFirst ? null : place);
        }
        out().println("running the init script " + file + (line == 1 ? "" : " from line " + line));
        if (!execute(file, line)) {
          return ExitCode.SOFTWARE;
        }
        line = 1;
      }
      try {
        if (!record(InitState.DONE, "")) {
          return overtaken(false);
        }
      } catch (CommandFailed e) {
        return failed(ErrorText.describe(e), END);
      }
      return report(progress.description());
    }

    /** Runs a file in a session of its own. Returns false after it has reported a failure. */
    private boolean execute(Path file, int line) {
      PrintWriter err = err();
      Screen screen = Screen.ofScript(out(), err, false);
      int failedLine = line;
      try (Interpreter interpreter =
          new Interpreter(sessions.copy(), null, ResultFormat.TABLE, screen)) {
        try {
          interpreter.resumeFile(file.toString(), line);
          return true;
        } finally {
          failedLine = interpreter.failedLine();
        }
      } catch (RuntimeException e) {
        String place = ScriptFiles.name(file) + ":" + failedLine;
        failed(
            e instanceof SyntaxFailure ? String.valueOf(e.getMessage()) : ErrorText.describe(e),
            place);
        record(InitState.STOPPED, place);
        return false;
      }
    }

    private int notRun() {
      return report(
          "nothing was run now: " + progress.description() + " ('shell -f' runs a script anyway)");
    }

    /** At the start of a container, the image prints the final state itself. */
    private int report(String outcome) {
      if (!isAtStart) {
        out().println(outcome);
      }
      return ExitCode.OK;
    }

    private int overtaken(boolean isFirstFile) {
      return isAtStart && isFirstFile
          ? ExitCode.OK
          : failed("another command has taken over: " + progress.description(), null);
    }

    /** Reports scripts that another command has begun. */
    private int unfinished() {
      String place = progress.place();
      if (progress.state() == InitState.STOPPED) {
        return failed(progress.description(), place);
      } else if (!isAtStart) {
        return failed(progress.description() + "; continue only if it was interrupted", place);
      } else if (!progress.own() || !record(InitState.STOPPED, place)) {
        return ExitCode.OK;
      }
      return failed(
          "the init script " + place + " was interrupted; any of its statements may have run",
          place);
    }

    /**
     * @param place null if there is nothing to continue
     */
    private int failed(String why, @Nullable String place) {
      PrintWriter err = err();
      err.println(why);
      if (place != null) {
        err.println(advice(place));
        if (place.contains(":")) {
          err.println("a continuation runs all of that line, and all of a file that it sources");
        }
      }
      return ExitCode.SOFTWARE;
    }

    /** Waits for the nodes that are joining, because a script may need their replicas. */
    private void awaitNodes() {
      long deadline = System.nanoTime() + WAIT_LIMIT.toNanos();
      for (String said = ""; ; Pause.millis(POLL_MILLIS)) {
        long heard =
            Stream.of(admin.send(ClusterAnswers.GOSSIP)).filter(GossipState::alive).count();
        long ready =
            admin.send(ClusterAnswers.STATUS).nodes().stream()
                .filter(node -> node.isUp() && node.state().equals("RUNNING"))
                .count();
        long wanted = Math.max(nodes, heard);
        String count = ready + " of " + wanted + " nodes are ready";
        if (ready >= wanted) {
          return;
        } else if (System.nanoTime() - deadline > 0) {
          throw new CommandFailed(
              "the init scripts have not begun: only "
                  + count
                  + ". Start the other nodes, and run the command again");
        } else if (!count.equals(said)) {
          out().println("the init scripts wait: " + count);
          said = count;
        }
      }
    }

    /** Records a step. Returns false if the progress has changed since this command has read it. */
    private boolean record(InitState state, String place) {
      AdminRoute<InitProgress> step =
          ClusterAnswers.RECORD_INIT_STEP
              .with("epoch", progress.epoch())
              .with("state", state)
              .with("run", id)
              .with("place", place);
      long deadline = System.nanoTime() + WAIT_LIMIT.toNanos();
      AdminClient.Answer answer = admin.ask(step);
      while (answer.status() == 503 && System.nanoTime() - deadline < 0) {
        Pause.millis(POLL_MILLIS); // the metadata ring has no leader
        answer = admin.ask(step);
      }
      if (answer.status() == 409) {
        progress = admin.send(ClusterAnswers.INIT_PROGRESS);
        return false;
      }
      progress = admin.parse(admin.ok(answer), InitProgress.class);
      return true;
    }
  }
}
