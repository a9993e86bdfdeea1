package io.quorate.lab.demo;

import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.cli.Launcher;
import io.quorate.tools.cli.Usage;
import io.quorate.tools.cluster.LocalCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate demo}. */
@Command(
    name = "demo",
    sortOptions = false,
    description = {
      "Runs a guided tour on a new cluster of three nodes.",
      "Shows consistency levels, a killed node, hints, read repair and the metadata ring. Checks"
          + " each of its claims on the cluster, and fails when one does not hold."
    })
public final class DemoCommand implements Callable<Integer> {
  private static final Duration START_LIMIT = Duration.ofSeconds(60);

  @Option(
      names = "--address",
      description =
          "address of the first node; the others get the next ones (default: 127.0.0.1 if free)")
  private @Nullable String address;

  @Option(names = "--keep", description = "leave the cluster running and print its directory")
  private boolean keep;

  @Option(
      names = "--live",
      description = "instead of the tour, serve a web page on which you break the cluster yourself")
  private boolean live;

  @Option(names = "--port", description = "port of the page of --live (default: any free port)")
  private int port;

  @Option(names = "--no-browser", description = "do not open the page of --live in a browser")
  private boolean noBrowser;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Usage.require(spec, !(live && keep), "--keep does not work with --live");
    Usage.require(spec, live || !noBrowser, "--no-browser needs --live");
    Usage.require(spec, live || port == 0, "--port needs --live");
    Usage.require(spec, port >= 0 && port <= 65_535, "--port must be from 0 to 65535");
    if (live && ModuleLayer.boot().findModule("jdk.httpserver").isEmpty()) {
      throw new CommandFailed(
          "--live needs a full JDK; the container image has only a part of one");
    }
    long begin = System.nanoTime();
    PrintWriter out = spec.commandLine().getOut();
    Path directory = Files.createTempDirectory("quorate-demo");
    LocalCluster cluster = new LocalCluster(directory, live ? "256m" : "512m", out);
    if (live) {
      play(cluster, out);
      return 0;
    }
    if (!keep) {
      Runtime.getRuntime().addShutdownHook(new Thread(cluster::end, "stop the tour"));
    }
    TourOutput output = new TourOutput(out);
    boolean ended = false;
    try {
      out.println("Starting three nodes, files in " + directory);
      cluster.startNew(3, address, Map.of(), START_LIMIT);
      try (Tour tour = new Tour(cluster, output)) {
        tour.run();
      }
      ended = true;
    } finally {
      if (keep) {
        out.println(
            "The cluster keeps running; to stop it: quorate down --dir "
                + Launcher.quoted(directory.toString()));
      } else {
        cluster.stop(cluster.nodes());
        if (ended && output.failures().isEmpty()) {
          cluster.delete();
        } else {
          out.println("The logs are in " + directory);
        }
      }
      out.flush();
    }
    if (!output.failures().isEmpty()) {
      throw new CommandFailed(
          "these claims did not hold: " + String.join(" | ", output.failures()));
    }
    out.printf(Locale.ROOT, "%nAll claims held, in %.0f s.%n", (System.nanoTime() - begin) / 1e9);
    return 0;
  }

  /** Runs the playground until the process ends. The logs stay if the cluster does not start. */
  private void play(LocalCluster cluster, PrintWriter out) throws InterruptedException {
    try (Playground playground = new Playground(cluster, address);
        PlaygroundServer server = new PlaygroundServer(playground, port)) {
      AtomicBoolean hasStarted = new AtomicBoolean();
      stopAtExit(playground, cluster, hasStarted);
      out.println("Starting five nodes, files in " + cluster.directory());
      boolean isOpening = !noBrowser && DefaultBrowser.open(server.url());
      out.println((isOpening ? "Opening " : "Open ") + server.url() + " in a browser.");
      playground.start(Playground.Layout.ONE_DATACENTER);
      hasStarted.set(true);
      out.println("The nodes are ready. Ctrl-C stops them.");
      Thread.currentThread().join();
    }
  }

  private static void stopAtExit(
      Playground playground, LocalCluster cluster, AtomicBoolean hasStarted) {
    Runnable stop =
        () -> {
          playground.close();
          if (hasStarted.get()) {
            cluster.delete();
          }
        };
    Runtime.getRuntime().addShutdownHook(new Thread(stop, "stop the playground"));
  }
}
