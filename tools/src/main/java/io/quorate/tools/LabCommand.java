package io.quorate.tools;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.fasterxml.jackson.jr.ob.JSON;
import io.quorate.environment.FileFailure;
import io.quorate.simulation.lab.AbsenceLab;
import io.quorate.simulation.lab.AbsenceReport;
import io.quorate.simulation.lab.BankLab;
import io.quorate.simulation.lab.BankReport;
import io.quorate.simulation.lab.DatacenterLab;
import io.quorate.simulation.lab.DatacenterReport;
import io.quorate.simulation.lab.Lab;
import io.quorate.simulation.lab.LabReport;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate lab}. */
@Command(
    name = "lab",
    sortOptions = false,
    description = {
      "Shows what each consistency level guarantees during a network partition.",
      "Clients write and read at ONE, QUORUM and ALL, add to numbers, and change the",
      "schema on a simulated cluster of three, which is partitioned and healed.",
      "Prints the results by level.",
      "With --scenario DATACENTERS, the link between two data centres is cut.",
      "With --scenario ABSENCE, a node is down for long, and misses deletions.",
      "With --scenario BANK, clients move money by batches and by transactions.",
      "Exits with 1 when a guarantee was violated."
    })
public final class LabCommand implements Callable<Integer> {
  private enum Output {
    TEXT,
    JSON
  }

  private enum Scenario {
    NODES,
    DATACENTERS,
    ABSENCE,
    BANK
  }

  @Option(
      names = "--scenario",
      description =
          "a partition of three nodes, a cut between two data centres, a node that is down for"
              + " long, or a bank: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})")
  private Scenario scenario = Scenario.NODES;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "a seed always gives the same run (default: ${DEFAULT-VALUE})")
  private long seed = 1;

  @Option(
      names = "--break-quorum",
      description =
          "negative control: QUORUM or LOCAL_QUORUM waits for one replica only; the lab must report"
              + " a violation")
  private boolean breakQuorum;

  @Option(
      names = {"-o", "--output"},
      description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE})")
  private Output output = Output.TEXT;

  @Option(
      names = "--html",
      paramLabel = "FILE",
      description = "also draw the requests of each second on a page, which needs no other file")
  private @Nullable Path html;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException {
    if (LoggerFactory.getLogger("io.quorate") instanceof Logger log) {
      log.setLevel(Level.OFF); // the simulated nodes complain about the faults of the scenario
    }
    return switch (scenario) {
      case NODES -> {
        LabReport report = Lab.run(seed, breakQuorum, this::progress);
        write(
            new LabPage(
                "Three nodes, cut into two and one",
                seed,
                report.strips(),
                report.broken(),
                report.text()));
        yield print(report.text(), json(report), report.broken());
      }
      case DATACENTERS -> {
        DatacenterReport report = DatacenterLab.run(seed, breakQuorum, this::progress);
        write(
            new LabPage(
                "Two data centres without their link",
                seed,
                report.strips(),
                report.broken(),
                report.text()));
        yield print(report.text(), json(report), report.broken());
      }
      case ABSENCE -> {
        refuseOptionsOfCuts();
        progress("a node is down for a simulated minute");
        AbsenceReport report = AbsenceLab.run(seed);
        yield print(report.text(), json(report), report.broken());
      }
      case BANK -> {
        refuseOptionsOfCuts();
        BankReport report = BankLab.run(seed, this::progress);
        yield print(report.text(), json(report), report.broken());
      }
    };
  }

  private void refuseOptionsOfCuts() {
    if (breakQuorum) {
      throw new CommandLine.ParameterException(
          spec.commandLine(),
          "--break-quorum cannot be used with "
              + scenario
              + ", which has its own negative control");
    }
    if (html != null) {
      throw new CommandLine.ParameterException(
          spec.commandLine(),
          "--html cannot be used with " + scenario + ", which has no requests to draw");
    }
  }

  private void progress(String phase) {
    PrintWriter err = spec.commandLine().getErr();
    err.println("  " + phase);
    err.flush();
  }

  private void write(LabPage page) {
    if (html == null) {
      return;
    }
    try {
      Files.writeString(html, page.html());
    } catch (IOException e) {
      throw new CommandFailed("cannot write the page: " + FileFailure.describe(e), e);
    }
    progress("the page is in " + html);
  }

  private int print(String text, Map<String, Object> json, List<String> broken) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    if (output == Output.JSON) {
      out.println(JSON.std.asString(json));
    } else {
      out.print(text);
    }
    out.flush();
    return broken.isEmpty() ? 0 : 1;
  }

  private static Map<String, Object> json(BankReport report) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("seed", report.seed());
    json.put("batches", json(report.batches()));
    json.put("transactions", json(report.transactions()));
    json.put("broken", report.broken());
    json.put("trace_hash", Long.toHexString(report.traceHash()));
    return json;
  }

  private static Map<String, Object> json(BankReport.Books books) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("transfers", books.transfers());
    json.put("audits", books.audits());
    json.put("wrong_audits", books.wrongAudits());
    json.put("total", books.total());
    return json;
  }

  private static Map<String, Object> json(AbsenceReport report) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("seed", report.seed());
    json.put("purged_by_proof", json(report.byProof()));
    json.put("purged_by_age", json(report.byAge()));
    json.put("broken", report.broken());
    json.put("trace_hash", Long.toHexString(report.traceHash()));
    return json;
  }

  private static Map<String, Object> json(AbsenceReport.Table table) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("deleted_rows_back", table.deletedRowsBack());
    json.put("lost_changes", table.missingChanges());
    json.put("equal_after_ms", table.equalAfterMillis());
    return json;
  }

  private static Map<String, Object> json(DatacenterReport report) {
    List<Object> levels = new ArrayList<>();
    for (DatacenterReport.Level level : report.levels()) {
      Map<String, Object> entry = new LinkedHashMap<>();
      entry.put("write_level", level.writes().name());
      entry.put("read_level", level.reads().name());
      entry.put("dc1", json(level.first()));
      entry.put("dc2", json(level.second()));
      entry.put("stale_reads_same_datacenter", level.staleHere());
      entry.put("stale_reads_other_datacenter", level.staleThere());
      entry.put("lost_writes", level.lostWrites());
      entry.put("converged_after_ms", level.convergedAfterMillis());
      levels.add(entry);
    }
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("seed", report.seed());
    json.put("levels", levels);
    json.put("broken", report.broken());
    json.put("trace_hash", Long.toHexString(report.traceHash()));
    return json;
  }

  private static Map<String, Object> json(DatacenterReport.Site site) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("writes", side(site.writes()));
    json.put("reads", side(site.reads()));
    return json;
  }

  private static Map<String, Object> json(LabReport report) {
    List<Object> levels = new ArrayList<>();
    for (LabReport.Level level : report.levels()) {
      Map<String, Object> entry = new LinkedHashMap<>();
      entry.put("level", level.name());
      entry.put("majority", side(level.majority()));
      entry.put("minority", side(level.minority()));
      entry.put("reads", level.reads());
      entry.put("stale_reads", level.staleReads());
      entry.put("acknowledged_writes", level.acknowledgedWrites());
      entry.put("lost_writes", level.lostWrites());
      entry.put("converged_after_ms", level.convergedAfterMillis());
      levels.add(entry);
    }
    List<Object> sums = new ArrayList<>();
    for (LabReport.Sum sum : report.sums()) {
      Map<String, Object> entry = new LinkedHashMap<>();
      entry.put("way", sum.way().name());
      entry.put("majority", side(sum.majority()));
      entry.put("minority", side(sum.minority()));
      entry.put("acknowledged_additions", sum.acknowledged());
      entry.put("lost_additions", sum.lost());
      entry.put("surplus_additions", sum.surplus());
      sums.add(entry);
    }
    List<Object> expectations = new ArrayList<>();
    for (LabReport.Expectations clients : report.expectations()) {
      Map<String, Object> entry = new LinkedHashMap<>();
      entry.put("causal_scope", clients.haveContexts());
      entry.put("majority", side(clients.majority()));
      entry.put("minority", side(clients.minority()));
      entry.put("reads", clients.reads());
      entry.put("reads_of_less", clients.violations());
      expectations.add(entry);
    }
    Map<String, Object> metadata = new LinkedHashMap<>();
    metadata.put("majority", side(report.metadata().majority()));
    metadata.put("minority", side(report.metadata().minority()));
    metadata.put("slowest_refusal_ms", report.metadata().slowestRefusalMillis());
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("seed", report.seed());
    json.put("levels", levels);
    json.put("additions", sums);
    json.put("expectations", expectations);
    json.put("metadata", metadata);
    json.put("broken", report.broken());
    json.put("trace_hash", Long.toHexString(report.traceHash()));
    return json;
  }

  private static Map<String, Object> side(LabReport.Side side) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("ok", side.ok());
    json.put("refused", side.refused());
    json.put("unknown", side.unknown());
    json.put("by_second", side.picture());
    return json;
  }
}
