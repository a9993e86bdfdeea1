package io.quorate.coordinator.repair;

import io.quorate.coordinator.repair.TableRepair.Listener;
import io.quorate.coordinator.repair.TableRepair.Report;
import io.quorate.coordinator.repair.TableRepair.Scope;
import io.quorate.sstable.row.TokenRange;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Repairs consecutive spans of a table's tokens at the same time, each by a {@link TableRepair}.
 * The listener sees one repair. Owned by the shard on which it was started.
 */
final class DividedRepair {
  private final Scope scope;
  private final Listener listener;
  private final List<Span> spans;
  private int ended;

  DividedRepair(Scope scope, List<TokenRange> tokens, Listener listener) {
    this.scope = scope;
    this.listener = listener;
    this.spans = tokens.stream().map(Span::new).toList();
  }

  void start(BiConsumer<Scope, Listener> repair) {
    for (Span span : spans) {
      repair.accept(scope.of(TokenRange.intersection(scope.tokens(), List.of(span.tokens))), span);
    }
  }

  private Report sum() {
    List<Report> all = spans.stream().map(span -> Objects.requireNonNull(span.report)).toList();
    return new Report(
        all.stream().mapToLong(Report::differences).sum(),
        all.stream().mapToLong(Report::oldDifferences).sum(),
        all.stream().mapToLong(Report::comparedBytes).sum(),
        all.stream()
            .flatMap(each -> each.problems().stream())
            .distinct()
            .limit(TableRepair.MAX_REASONS)
            .toList(),
        TokenRange.union(all.stream().flatMap(each -> each.skipped().stream()).toList()));
  }

  private final class Span implements Listener {
    private final TokenRange tokens;

    /** The share of the ring that this span has passed. */
    private double passed;

    private @Nullable Report report;

    Span(TokenRange tokens) {
      this.tokens = tokens;
    }

    private boolean isRepaired() {
      return report != null && report.skipped().isEmpty();
    }

    @Override
    public boolean isCancelled() {
      return listener.isCancelled();
    }

    @Override
    public void compared(long bytes, double share) {
      passed = equals(spans.getFirst()) ? share : share - (0.5 + tokens.first() / 0x1p64);
      listener.compared(bytes, spans.stream().mapToDouble(span -> span.passed).sum());
    }

    @Override
    public void repairedThrough(long token) {
      if (spans.subList(0, spans.indexOf(this)).stream().allMatch(Span::isRepaired)) {
        listener.repairedThrough(token);
      }
    }

    @Override
    public void ended(Report result) {
      report = result;
      if (++ended == spans.size()) {
        listener.ended(sum());
      }
    }
  }
}
