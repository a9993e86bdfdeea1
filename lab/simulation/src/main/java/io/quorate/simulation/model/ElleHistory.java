package io.quorate.simulation.model;

import io.quorate.environment.simulated.Linearizability;
import io.quorate.environment.simulated.Linearizability.Action;
import io.quorate.environment.simulated.Linearizability.Operation;
import io.quorate.simulation.model.AppendHistory.ListKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The history of conditional updates as JSON for {@code elle-cli --model rw-register}, a checker of
 * others. An update is a transaction that reads the old value and writes the new one:
 *
 * <pre>
 * [{"index":0,"process":2,"type":"invoke","f":"txn","value":[["r",4,null],["w",4,17]]},
 * {"index":1,"process":2,"type":"ok","f":"txn","value":[["r",4,12],["w",4,17]]}]
 * </pre>
 *
 * <p>An update with an unknown outcome ends with {@code info}. In this format, a process does
 * nothing after that. So the client continues under a new process number.
 *
 * <p>The transactions of {@code ListAppends} are written for {@code --model list-append}, with
 * values such as {@code [["r",4,[12,15]],["append",7,17]]}.
 */
public final class ElleHistory {
  private record RegisterOperation(int register, Operation operation) {}

  private record Event(long time, int process, String type, String value) {}

  private final List<Event> events = new ArrayList<>();
  private int processes;

  private ElleHistory() {}

  /**
   * Returns the operations on all registers as JSON.
   *
   * @param registers the operations on each register
   */
  public static String json(List<List<Operation>> registers) {
    SortedMap<String, List<RegisterOperation>> byClient = new TreeMap<>();
    for (int register = 0; register < registers.size(); register++) {
      for (Operation operation : registers.get(register)) {
        byClient
            .computeIfAbsent(operation.client(), client -> new ArrayList<>())
            .add(new RegisterOperation(register, operation));
      }
    }
    ElleHistory history = new ElleHistory();
    byClient.values().forEach(history::add);
    return history.json();
  }

  /** Returns the requests on the selected lists as JSON. Each request has its own process. */
  public static String json(AppendHistory appends, Predicate<ListKey> isSelected) {
    ElleHistory history = new ElleHistory();
    Map<ListKey, Integer> numbers = new HashMap<>();
    Function<ListKey, Integer> number =
        key -> numbers.computeIfAbsent(key, first -> numbers.size());
    for (AppendHistory.Request request : appends.requests()) {
      List<String> begun = new ArrayList<>();
      List<String> ended = new ArrayList<>();
      for (ListKey key : request.reads.keySet().stream().filter(isSelected).toList()) {
        begun.add("[\"r\",%d,null]".formatted(number.apply(key)));
        ended.add("[\"r\",%d,%s]".formatted(number.apply(key), request.reads.get(key)));
      }
      for (ListKey key : request.appends.stream().filter(isSelected).toList()) {
        begun.add("[\"append\",%d,%d]".formatted(number.apply(key), request.number));
        ended.add(begun.getLast());
      }
      if (!begun.isEmpty()) {
        String type = request.ended == AppendHistory.NEVER ? "info" : "ok";
        history.events.add(new Event(request.began, request.number, "invoke", compact(begun)));
        history.events.add(new Event(request.ended, request.number, type, compact(ended)));
      }
    }
    return history.json();
  }

  private static String compact(List<String> steps) {
    return steps.toString().replace(" ", "");
  }

  private void add(List<RegisterOperation> ofClient) {
    ofClient.sort(Comparator.comparingLong(each -> each.operation().beginNanos()));
    int process = processes++;
    for (RegisterOperation each : ofClient) {
      Operation operation = each.operation();
      String begun = value(each.register(), operation.action(), false);
      events.add(new Event(operation.beginNanos(), process, "invoke", begun));
      if (operation.endNanos() == Linearizability.NEVER) {
        events.add(new Event(operation.endNanos(), process, "info", begun));
        process = processes++;
      } else {
        String ended = value(each.register(), operation.action(), true);
        events.add(new Event(operation.endNanos(), process, "ok", ended));
      }
    }
  }

  private static String value(int register, Action action, boolean hasEnded) {
    return switch (action) {
      case Action.Read read -> "[%s]".formatted(read(register, read.value(), hasEnded));
      case Action.Swap swap ->
          "[%s,[\"w\",%d,%d]]"
              .formatted(read(register, swap.expected(), hasEnded), register, swap.next());
      case Action.Miss miss ->
          throw new IllegalArgumentException("a failed update is a read of the value it found");
    };
  }

  /** A register without a row has the value 0 here, and null in the format. */
  private static String read(int register, long value, boolean hasEnded) {
    return "[\"r\",%d,%s]".formatted(register, hasEnded && value != 0 ? value : "null");
  }

  private String json() {
    events.sort(Comparator.comparingLong(Event::time));
    List<String> lines = new ArrayList<>();
    for (Event event : events) {
      lines.add(
          "{\"index\":%d,\"process\":%d,\"type\":\"%s\",\"f\":\"txn\",\"value\":%s}"
              .formatted(lines.size(), event.process(), event.type(), event.value()));
    }
    return "[" + String.join(",\n", lines) + "]\n";
  }
}
