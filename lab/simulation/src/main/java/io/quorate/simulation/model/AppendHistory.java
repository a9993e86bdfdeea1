package io.quorate.simulation.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The history of requests that read lists and append to them, and its check for strict
 * serializability. The method is that of Elle (Kingsbury and Alvaro, VLDB 2020).
 *
 * <p>Each request appends its own number. So the final lists show the order of all writes, and a
 * read shows its place among them. A request depends on the writer of the element before its own,
 * on the writer of the last element that it has read, on the readers that have not seen its
 * element, and on all requests that had ended before it began. The history is strictly serializable
 * if these dependencies have no cycle.
 *
 * <p>Times are the positions of events in the history. Not thread-safe.
 */
public final class AppendHistory {
  public static final long NEVER = Long.MAX_VALUE;

  private final List<Request> requests = new ArrayList<>();
  private final List<Request> erasures = new ArrayList<>();
  private long now;

  /**
   * The place of a list.
   *
   * @param row the clustering key, or {@link #STATIC}
   */
  public record ListKey(String table, int partition, int row) {
    public static final int STATIC = -1;

    @Override
    public String toString() {
      return table + "/" + partition + "/" + (row == STATIC ? "static" : row);
    }
  }

  /** A request of a client, with all of its repetitions. Its outcome is unknown until it ends. */
  public final class Request {
    public final int number = requests.size();
    final long began = ++now;
    final String text;

    /** False for a read at QUORUM, which waits for intents but not for locks. */
    final boolean isSerial;

    public List<ListKey> appends;
    public Map<ListKey, List<Integer>> reads = Map.of();
    public long ended = NEVER;

    /** The time by which the request has taken effect for serial requests, if it ever does. */
    private long decided = NEVER;

    /** The value that a list did not have, if the answer says no more than that. */
    private Map<ListKey, List<Integer>> refuted = Map.of();

    private Request(String text, boolean isSerial, List<ListKey> appends) {
      this.text = text;
      this.isSerial = isSerial;
      this.appends = appends;
    }

    /** Records an answer. A refused request has read nothing, and is not applied. */
    public void end(Map<ListKey, List<Integer>> seen, boolean isApplied) {
      reads = seen;
      appends = isApplied ? appends : List.of();
      ended = ++now;
      decided = ended;
    }

    /** Records that a condition was false: the list had another value than the expected one. */
    public void refute(ListKey key, List<Integer> expected) {
      refuted = Map.of(key, expected);
    }

    /**
     * Records that the server has reported the timeout of a transaction over several partitions.
     */
    public void timedOut() {
      decided = ++now;
    }

    @Override
    public String toString() {
      String end = ended == NEVER ? "unknown" : String.valueOf(ended);
      return "#%d (%d to %s: %s; saw %s)".formatted(number, began, end, text, reads);
    }
  }

  /** Begins a request that appends its number to some lists, unless its condition is false. */
  public Request begin(String text, boolean isSerial, List<ListKey> appends) {
    requests.add(new Request(text, isSerial, appends));
    return requests.getLast();
  }

  /** Begins a TRUNCATE or a DROP of the erasable table. */
  public Request beginErasure(String text) {
    erasures.add(new Request(text, false, List.of()));
    return erasures.getLast();
  }

  public List<Request> erasures() {
    return erasures;
  }

  /** Takes back an erasure that was refused. */
  public void forget(Request erasure) {
    erasures.remove(erasure);
  }

  /** The requests in the order in which they began. The position of each is its number. */
  List<Request> requests() {
    return requests;
  }

  /**
   * Returns the anomalies of the history; empty if there is none.
   *
   * @param lists the final value of each list, without those of the erasable table
   */
  public List<String> anomalies(Map<ListKey, List<Integer>> lists) {
    List<String> anomalies = new ArrayList<>();
    List<String> wrongElements = wrongElements(key -> !lists.containsKey(key));
    lists.forEach((key, list) -> checkElements(key, list, anomalies));
    for (Request request : requests) {
      checkAtomicity(request, lists, anomalies);
      request.refuted.forEach((key, value) -> {
        if (lists.containsKey(key) && lasts(value, lists.get(key), request)) {
          anomalies.add("wrong rejection: %s was %s during %s".formatted(key, value, request));
        }
      });
      if (!request.isSerial) {
        request.reads = beforeFirstGap(request.reads, lists);
      }
      request.reads.forEach((key, seen) -> {
        List<Integer> last = lists.get(key);
        if (last == null) {
          checkElements(key, seen, anomalies);
        } else if (!isPrefix(seen, last)) {
          anomalies.add("lost version: %s ends as %s, but %s".formatted(key, last, request));
        }
      });
    }
    if (anomalies.isEmpty()) {
      findCycle(lists, request -> request.isSerial, request -> request.decided, anomalies);
      findCycle(lists, request -> true, request -> request.ended, anomalies);
    }
    return anomalies.isEmpty() ? wrongElements : anomalies;
  }

  /** Returns whether a list, which ends as {@code last}, had a value during all of a request. */
  private boolean lasts(List<Integer> value, List<Integer> last, Request request) {
    return isPrefix(value, last)
        && (value.isEmpty() || requests.get(value.getLast()).ended < request.began)
        && (value.equals(last) || request.ended < requests.get(last.get(value.size())).began);
  }

  private static boolean isPrefix(List<Integer> start, List<Integer> list) {
    return start.size() <= list.size() && list.subList(0, start.size()).equals(start);
  }

  /**
   * Each element is a value of its own, so a read at QUORUM may see a later one without an earlier
   * one. It then counts as a read of the elements before the gap. That is a cycle if the missing
   * element was acknowledged before the read began.
   */
  private static Map<ListKey, List<Integer>> beforeFirstGap(
      Map<ListKey, List<Integer>> reads, Map<ListKey, List<Integer>> lists) {
    Map<ListKey, List<Integer>> cut = new HashMap<>(reads);
    reads.forEach((key, seen) -> {
      List<Integer> last = lists.getOrDefault(key, List.of());
      if (last.stream().filter(seen::contains).toList().equals(seen)) {
        cut.put(key, last.stream().takeWhile(seen::contains).toList());
      }
    });
    return cut;
  }

  private void checkElements(ListKey key, List<Integer> list, List<String> anomalies) {
    if (Set.copyOf(list).size() < list.size()) {
      anomalies.add("applied twice: %s is %s".formatted(key, list));
    }
    for (int element : list) {
      Request writer = requests.get(element);
      if (!writer.appends.contains(key)) {
        anomalies.add(
            "wrong answer: %s is %s, but %s was not applied".formatted(key, list, writer));
      }
    }
  }

  private static void checkAtomicity(
      Request request, Map<ListKey, List<Integer>> lists, List<String> anomalies) {
    List<ListKey> kept = request.appends.stream().filter(lists::containsKey).toList();
    List<ListKey> lacking =
        kept.stream()
            .filter(key -> !lists.getOrDefault(key, List.of()).contains(request.number))
            .toList();
    if (!lacking.isEmpty() && lacking.size() < kept.size()) {
      anomalies.add("half of a transaction: %s lack %s".formatted(lacking, request));
    } else if (!lacking.isEmpty() && request.ended != NEVER) {
      anomalies.add("lost update: %s lack %s".formatted(lacking, request));
    }
  }

  /**
   * Checks each element on its own. Once a writer is known to be applied, each later read has its
   * elements, until an erasure removes them. The search for cycles sees neither the erasable table
   * nor the elements after a gap.
   */
  private List<String> wrongElements(Predicate<ListKey> isErasable) {
    long[] knownAt = requests.stream().mapToLong(each -> each.ended).toArray();
    Map<ListKey, List<Request>> writers = new HashMap<>();
    for (Request request : requests) {
      request.appends.forEach(
          key -> writers.computeIfAbsent(key, _ -> new ArrayList<>()).add(request));
      request.reads.values().stream()
          .flatMap(List::stream)
          .forEach(element -> knownAt[element] = Math.min(knownAt[element], request.ended));
    }
    List<String> anomalies = new ArrayList<>();
    for (Request reader : requests) {
      reader.reads.forEach((key, seen) -> {
        List<Request> own = isErasable.test(key) ? erasures : List.of();
        for (Request writer : writers.getOrDefault(key, List.of())) {
          long known = knownAt[writer.number];
          if (seen.contains(writer.number)) {
            if (own.stream().anyMatch(e -> known < e.began && e.ended < reader.began)) {
              anomalies.add("erased element: %s is back in %s".formatted(writer, reader));
            }
          } else if (known < reader.began
              && own.stream().allMatch(e -> e.ended < writer.began || reader.ended < e.began)) {
            anomalies.add("lost update: %s is missing in %s".formatted(writer, reader));
          }
        }
      });
    }
    return anomalies;
  }

  /** Returns the requests that each request depends on through the lists. */
  private Map<Request, List<Request>> dependencies(Map<ListKey, List<Integer>> lists) {
    Map<Request, List<Request>> earlier = new HashMap<>();
    lists.forEach((key, list) -> {
      for (int i = 1; i < list.size(); i++) {
        order(requests.get(list.get(i - 1)), requests.get(list.get(i)), earlier);
      }
    });
    for (Request reader : requests) {
      reader.reads.forEach((key, seen) -> {
        List<Integer> list = lists.getOrDefault(key, List.of());
        if (!seen.isEmpty() && !list.isEmpty()) {
          order(requests.get(seen.getLast()), reader, earlier);
        }
        if (seen.size() < list.size() && list.get(seen.size()) != reader.number) {
          order(reader, requests.get(list.get(seen.size())), earlier);
        }
      });
    }
    return earlier;
  }

  private static void order(Request first, Request second, Map<Request, List<Request>> earlier) {
    earlier.computeIfAbsent(second, none -> new ArrayList<>()).add(first);
  }

  /**
   * Removes the requests in a serial order, by a depth-first search. A request depends on time
   * exactly if the first end among the remaining requests is before its beginning.
   */
  private void findCycle(
      Map<ListKey, List<Integer>> lists,
      Predicate<Request> isIncluded,
      ToLongFunction<Request> end,
      List<String> anomalies) {
    Map<Request, List<Request>> earlier = dependencies(lists);
    TreeSet<Request> remaining =
        new TreeSet<>(Comparator.comparingLong(end).thenComparingInt(each -> each.number));
    requests.stream().filter(isIncluded).forEach(remaining::add);
    List<Request> path = new ArrayList<>();
    while (!remaining.isEmpty()) {
      Request first = remaining.first();
      Request last = path.isEmpty() ? null : path.getLast();
      Request next =
          last == null
              ? first
              : earlier.getOrDefault(last, List.of()).stream()
                  .filter(remaining::contains)
                  .findFirst()
                  .orElse(end.applyAsLong(first) < last.began ? first : null);
      if (next == null) {
        remaining.remove(path.removeLast());
      } else if (path.contains(next)) {
        anomalies.add(
            "cycle, each must precede the next: "
                + path.subList(path.indexOf(next), path.size()).reversed());
        return;
      } else {
        path.add(next);
      }
    }
  }
}
