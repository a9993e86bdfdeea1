package io.quorate.sstable.table;

import io.quorate.sstable.file.SSTable;
import io.quorate.sstable.file.SSTableStatistics;
import io.quorate.sstable.row.TokenRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The SSTables of a table at one moment. Immutable; each change creates a new version. */
public final class Version {
  public static final Version EMPTY = new Version(List.of(), List.of());

  /** The filters of so few SSTables are tested faster than the index is searched. */
  private static final int FEW = 32;

  private final List<SSTable> tables;
  private final List<TableManifest.Listed> quarantined;
  private final IntervalTree<SSTable> byToken;
  private final long fileBytes;
  private final long entryCount;

  public Version(List<SSTable> tables, List<TableManifest.Listed> quarantined) {
    this.tables = List.copyOf(tables);
    this.quarantined = List.copyOf(quarantined);
    this.byToken =
        new IntervalTree<>(
            tables, table -> table.statistics().minToken(), table -> table.statistics().maxToken());
    this.fileBytes = tables.stream().mapToLong(SSTable::fileBytes).sum();
    this.entryCount = tables.stream().mapToLong(table -> table.statistics().entryCount()).sum();
  }

  /** Returns the open SSTables, newest last. */
  public List<SSTable> tables() {
    return tables;
  }

  /** Returns the damaged SSTables. A read that may need one of them is refused. */
  public List<TableManifest.Listed> quarantined() {
    return quarantined;
  }

  /** Returns the size of the open SSTables. */
  public long fileBytes() {
    return fileBytes;
  }

  public long entryCount() {
    return entryCount;
  }

  /** Returns the SSTables whose tokens meet a range, in the order of their first tokens. */
  public List<SSTable> between(long firstToken, long lastToken) {
    return byToken.between(firstToken, lastToken);
  }

  /** Returns the SSTables whose tokens include one, and possibly a few others. */
  public List<SSTable> around(long token) {
    return tables.size() <= FEW ? tables : between(token, token);
  }

  Version with(List<SSTable> removed, List<SSTable> added) {
    List<SSTable> next = new ArrayList<>(tables);
    next.removeAll(new HashSet<>(removed));
    next.addAll(added);
    return new Version(next, quarantined);
  }

  boolean hasAll(List<SSTable> some) {
    return new HashSet<>(tables).containsAll(some);
  }

  Version quarantining(SSTable table) {
    return with(List.of(table), List.of()).quarantining(List.of(listed(table, true)));
  }

  Version quarantining(List<TableManifest.Listed> more) {
    List<TableManifest.Listed> aside = new ArrayList<>(quarantined);
    aside.addAll(more);
    return new Version(tables, aside);
  }

  /** Replaces a damaged SSTable, quarantined or not, by its readable rows. */
  Version salvaging(long number, List<SSTable> added, List<TableManifest.Listed> lost) {
    List<SSTable> next = new ArrayList<>(tables);
    next.removeIf(table -> table.number() == number);
    next.addAll(added);
    List<TableManifest.Listed> aside = new ArrayList<>(quarantined);
    aside.removeIf(listed -> listed.number() == number);
    aside.addAll(lost);
    return new Version(next, aside);
  }

  /** Forgets quarantined SSTables. */
  Version without(Set<Long> numbers) {
    return new Version(
        tables, quarantined.stream().filter(aside -> !numbers.contains(aside.number())).toList());
  }

  /** Forgets quarantined SSTables, except for some of their tokens. */
  Version narrowing(Set<Long> numbers, List<TokenRange> keptTokens) {
    List<TableManifest.Listed> kept = new ArrayList<>();
    for (TableManifest.Listed aside : quarantined) {
      if (numbers.contains(aside.number())) {
        List<TokenRange> own = List.of(new TokenRange(aside.minToken(), aside.maxToken()));
        for (TokenRange range : TokenRange.intersection(own, TokenRange.union(keptTokens))) {
          kept.add(
              new TableManifest.Listed(
                  aside.number(), range.first(), range.last(), aside.level(), true));
        }
      }
    }
    return without(numbers).quarantining(kept);
  }

  /** Returns the tokens of the quarantined SSTables, without overlaps and in order. */
  public List<TokenRange> damagedTokens() {
    return TokenRange.union(
        quarantined.stream().map(it -> new TokenRange(it.minToken(), it.maxToken())).toList());
  }

  public Set<Long> quarantinedNumbers() {
    Set<Long> numbers = new TreeSet<>();
    quarantined.forEach(aside -> numbers.add(aside.number()));
    return numbers;
  }

  public boolean isDamagedAt(long token) {
    return damagedBetween(token, token) != null;
  }

  /** A quarantined SSTable that may hold some of these tokens; null when there is none. */
  public TableManifest.@Nullable Listed damagedBetween(long minToken, long maxToken) {
    for (int i = 0; i < quarantined.size(); i++) {
      TableManifest.Listed aside = quarantined.get(i);
      if (aside.minToken() <= maxToken && aside.maxToken() >= minToken) {
        return aside;
      }
    }
    return null;
  }

  public List<TableManifest.Listed> listed() {
    List<TableManifest.Listed> all = new ArrayList<>();
    tables.forEach(table -> all.add(listed(table, false)));
    all.addAll(quarantined);
    return all;
  }

  private static TableManifest.Listed listed(SSTable table, boolean aside) {
    SSTableStatistics statistics = table.statistics();
    return new TableManifest.Listed(
        table.number(), statistics.minToken(), statistics.maxToken(), table.level(), aside);
  }
}
