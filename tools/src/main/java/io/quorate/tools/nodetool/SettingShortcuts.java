package io.quorate.tools.nodetool;

import io.quorate.admin.api.NodeAnswers;
import io.quorate.admin.api.NodeAnswers.ChangedSetting;
import io.quorate.cql.system.SettingsTable.Setting;
import io.quorate.node.config.LogLevels;
import io.quorate.tools.cli.CommandFailed;
import io.quorate.tools.nodetool.NodeTool.Invocation;
import io.quorate.tools.nodetool.TableCommands.TableArguments;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Cassandra's commands for single settings, with its units. As in Cassandra, a change applies to
 * one node until it restarts: each is a short form of {@code settings set --local}.
 */
final class SettingShortcuts {
  private static final double MEGABITS_PER_MIB = 8 * 1.048576;
  private static final String HINT_WINDOW = "max_hint_window_ms";
  private static final String NO_LIMIT = "0 for no limit";
  private static final String TIMEOUTS = "read, range, write or metadata";
  private static final Pattern GUARDRAIL =
      Pattern.compile(
          ".*_(warn|fail|failure)_.*|.*_consistency_levels_.*|unindexed_scans|wide_aggregations");

  private SettingShortcuts() {}

  private static int set(Invocation call, String key, Object value) {
    return call.print(setLocally(call, key, value), SettingsCommands::changed);
  }

  private static ChangedSetting setLocally(Invocation call, String key, @Nullable Object value) {
    return call.node().send(SettingsCommands.request(key, value).with("local", true));
  }

  /** Returns the present value of a setting on the node. */
  private static String value(Invocation call, String key) {
    return Stream.of(call.node().send(NodeAnswers.SETTINGS))
        .filter(each -> each.name().equals(key))
        .map(Setting::value)
        .findAny()
        .orElseThrow(() ->
            new CommandFailed("the node has no setting " + key + "; see 'nodetool settings list'"));
  }

  private static long number(Invocation call, String key) {
    return Long.parseLong(value(call, key));
  }

  private static int show(Invocation call, String key, LongFunction<String> line) {
    long value = number(call, key);
    return call.print(Map.of(key, value), _ -> line.apply(value) + "\n");
  }

  /** Sets a rate in whole MiB/s. A small limit must not be rounded to 0, which means none. */
  private static int setRate(Invocation call, String key, double mib) {
    call.require(mib >= 0, "the rate must not be negative");
    return set(call, key, mib == 0 ? 0 : Math.max(1, Math.round(mib)));
  }

  @Command(description = "Shows the compaction rate limit.")
  static int getcompactionthroughput(@Mixin Invocation call) {
    return show(
        call, "compaction_throughput", mib -> "Current compaction throughput: " + mib + " MiB/s");
  }

  @Command(description = "Limits the compaction rate.")
  static int setcompactionthroughput(
      @Parameters(paramLabel = "MIB_PER_SECOND", description = NO_LIMIT) long mib,
      @Mixin Invocation call) {
    return set(call, "compaction_throughput", mib);
  }

  @Command(description = "Shows the number of compaction threads.")
  static int getconcurrentcompactors(@Mixin Invocation call) {
    return show(call, "concurrent_compactors", count -> "Concurrent compactors: " + count);
  }

  @Command(description = "Sets the number of compaction threads.")
  static int setconcurrentcompactors(
      @Parameters(paramLabel = "N") int count, @Mixin Invocation call) {
    return set(call, "concurrent_compactors", count);
  }

  @Command(description = "Pauses compaction of all tables.")
  static int disableautocompaction(
      @Parameters(hidden = true) @Nullable List<String> tables, @Mixin Invocation call) {
    return setAutoCompaction(call, tables, false);
  }

  @Command(description = "Resumes compaction of all tables.")
  static int enableautocompaction(
      @Parameters(hidden = true) @Nullable List<String> tables, @Mixin Invocation call) {
    return setAutoCompaction(call, tables, true);
  }

  private static int setAutoCompaction(
      Invocation call, @Nullable List<String> tables, boolean isOn) {
    call.require(
        tables == null,
        "Quorate pauses and resumes compaction for a whole node: omit the keyspace and tables. For one table"
            + " on all nodes, set 'enabled' in its compaction options");
    return set(call, "auto_compaction", isOn);
  }

  @Command(description = "Shows whether compaction is enabled.")
  static int statusautocompaction(@Mixin TableArguments chosen) {
    chosen.tables(chosen.names()); // the setting covers all tables, but a typo is still an error
    return chosen.printRunning(Boolean.parseBoolean(value(chosen, "auto_compaction")));
  }

  @Command(description = "Shows the streaming rate limit.")
  static int getstreamthroughput(
      @Option(
              names = {"-m", "--mib"},
              description = "in MiB/s instead of megabits/s")
          boolean inMib,
      @Mixin Invocation call) {
    LongFunction<String> rate =
        mib ->
            inMib
                ? mib + " MiB/s"
                : String.format(Locale.ROOT, "%.1f Mb/s", mib * MEGABITS_PER_MIB);
    return show(
        call,
        "stream_throughput",
        mib -> "Current stream throughput: " + (mib == 0 ? "unlimited" : rate.apply(mib)));
  }

  @Command(
      description = {
        "Limits the streaming rate.",
        "The limit applies to the data that this node fetches, and is rounded to whole MiB/s."
      })
  static int setstreamthroughput(
      @Option(
              names = {"-m", "--mib"},
              description = "in MiB/s instead of megabits/s")
          boolean inMib,
      @Parameters(paramLabel = "MEGABITS_PER_SECOND", description = NO_LIMIT) int rate,
      @Mixin Invocation call) {
    return setRate(call, "stream_throughput", inMib ? rate : rate / MEGABITS_PER_MIB);
  }

  @Command(description = {"Limits the hint delivery rate.", "The limit is rounded to whole MiB/s."})
  static int sethintedhandoffthrottlekb(
      @Parameters(paramLabel = "KIB_PER_SECOND", description = NO_LIMIT) int kib,
      @Mixin Invocation call) {
    return setRate(call, "hint_throughput", kib / 1024.0);
  }

  @Command(description = "Shows the hint window.")
  static int getmaxhintwindow(@Mixin Invocation call) {
    return show(call, HINT_WINDOW, millis -> "Current max hint window: " + millis + " ms");
  }

  @Command(description = "Sets the hint window.")
  static int setmaxhintwindow(
      @Parameters(paramLabel = "MILLIS") long millis, @Mixin Invocation call) {
    return set(call, HINT_WINDOW, millis);
  }

  @Command(
      description = {
        "Stops storing hints for down nodes.",
        "Sets the hint window to 0. Existing hints are still delivered."
      })
  static int disablehandoff(@Mixin Invocation call) {
    return set(call, HINT_WINDOW, 0);
  }

  @Command(description = {"Resumes storing hints.", "Restores the configured hint window."})
  static int enablehandoff(@Mixin Invocation call) {
    if (number(call, HINT_WINDOW) == 0) {
      setLocally(call, HINT_WINDOW, null);
      if (number(call, HINT_WINDOW) == 0) {
        throw new CommandFailed("the configured hint window is 0; use 'setmaxhintwindow'");
      }
    }
    return statushandoff(call);
  }

  @Command(description = "Shows whether hints are stored.")
  static int statushandoff(@Mixin Invocation call) {
    return show(
        call,
        HINT_WINDOW,
        millis -> "Hinted handoff is " + (millis > 0 ? "running" : "not running"));
  }

  @Command(description = "Shows a request timeout.")
  static int gettimeout(
      @Parameters(paramLabel = "TYPE", description = TIMEOUTS) String type,
      @Mixin Invocation call) {
    return show(
        call, timeout(call, type), millis -> "Current " + type + " timeout: " + millis + " ms");
  }

  @Command(description = "Sets a request timeout.")
  static int settimeout(
      @Parameters(index = "0", paramLabel = "TYPE", description = TIMEOUTS) String type,
      @Parameters(index = "1", paramLabel = "MILLIS") long millis,
      @Mixin Invocation call) {
    return set(call, timeout(call, type), millis);
  }

  private static String timeout(Invocation call, String type) {
    call.require(
        type.matches("read|range|write|metadata"),
        "Quorate has no separate timeout for '" + type + "': use " + TIMEOUTS);
    return type + "_request_timeout_ms";
  }

  @Command(description = "Shows the guardrails.")
  static int getguardrailsconfig(
      @Parameters(arity = "0..1", paramLabel = "NAME") @Nullable String name,
      @Mixin Invocation call) {
    List<Setting> shown =
        Stream.of(call.node().send(NodeAnswers.SETTINGS))
            .filter(each -> GUARDRAIL.matcher(each.name()).matches())
            .filter(each -> name == null || each.name().equals(name))
            .toList();
    call.require(!shown.isEmpty(), "there is no guardrail '" + name + "'; omit it to list all");
    return call.print(shown, SettingsCommands::table);
  }

  @Command(description = "Sets a guardrail.")
  static int setguardrailsconfig(
      @Parameters(arity = "1..*", paramLabel = "NAME VALUE", hideParamSyntax = true)
          List<String> words,
      @Mixin Invocation call) {
    call.require(
        words.size() == 2 && GUARDRAIL.matcher(words.getFirst()).matches(),
        "set one threshold at a time, by the name that 'getguardrailsconfig' shows");
    return set(call, words.getFirst(), words.getLast());
  }

  @Command(description = "Shows the log levels.")
  static int getlogginglevels(@Mixin Invocation call) {
    return call.show(NodeAnswers.LOG_LEVELS.as(Map.class), ServiceReports::loggingLevels);
  }

  @Command(
      description = {
        "Sets a log level.",
        "Without LEVEL, resets the logger. Without arguments, resets all loggers."
      })
  static int setlogginglevel(
      @Parameters(
              arity = "0..1",
              index = "0",
              paramLabel = "LOGGER",
              description = "a class as the log shows it, a qualified class or package, or ROOT")
          @Nullable String logger,
      @Parameters(
              arity = "0..1",
              index = "1",
              paramLabel = "LEVEL",
              description = "ALL, TRACE, DEBUG, INFO, WARN, ERROR or OFF")
          @Nullable String level,
      @Mixin Invocation call) {
    String levels = null;
    if (logger != null) {
      call.require(
          !logger.startsWith("org.apache.cassandra"),
          "Quorate's loggers are under io.quorate, such as io.quorate.gossip");
      SortedMap<String, String> wanted = new TreeMap<>(LogLevels.parse(value(call, "log_levels")));
      wanted.keySet().removeIf(name -> name.equals(logger) || name.endsWith("." + logger));
      if (level != null) {
        wanted.put(logger, level);
      }
      levels = LogLevels.format(wanted);
    }
    setLocally(call, "log_levels", levels);
    return getlogginglevels(call);
  }

  @Command(description = "Shows the fraction of requests traced.")
  static int gettraceprobability(@Mixin Invocation call) {
    double share = Double.parseDouble(value(call, "trace_probability"));
    return call.print(
        Map.of("trace_probability", share), _ -> "Current trace probability: " + share + "\n");
  }

  @Command(
      description = {
        "Traces a fraction of requests.",
        "Read the traces from system_traces.sessions and system_traces.events."
      })
  static int settraceprobability(
      @Parameters(paramLabel = "PROBABILITY", description = "from 0 to 1, such as 0.001")
          String probability,
      @Mixin Invocation call) {
    setLocally(call, "trace_probability", probability);
    return gettraceprobability(call);
  }
}
