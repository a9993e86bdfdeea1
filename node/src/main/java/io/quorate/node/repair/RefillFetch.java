package io.quorate.node.repair;

import static io.quorate.environment.Procedure.NOTHING;
import static io.quorate.environment.Procedure.fail;
import static io.quorate.environment.Procedure.steps;

import io.quorate.coordinator.stream.RangeFetch;
import io.quorate.environment.Procedure;
import io.quorate.metadata.ring.NodeInfo;
import io.quorate.sstable.row.Mutation;
import io.quorate.sstable.row.PartitionRows;
import io.quorate.sstable.row.RangePosition;
import io.quorate.sstable.row.TokenRange;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The fetch of some tokens from one replica, in place of a damaged SSTable or for an undo.
 *
 * @param ofRegisters true for the Paxos registers of the tables, false for the rows of one table
 */
public record RefillFetch(
    NodeInfo source, List<UUID> tables, TokenRange tokens, boolean ofRegisters) {

  /** Receives the progress, on the shard. */
  public interface Progress {
    default void copied(long bytes) {}

    default void receivedRegisters(PartitionRows registers) {}
  }

  /**
   * Fetches everything.
   *
   * @param ifRefused gives the next steps if the source refuses, as it does if it has damage too
   */
  public Procedure all(
      RangeFetch.Services services, Progress progress, Function<String, Procedure> ifRefused) {
    return fetch(services, progress, UnaryOperator.identity(), ifRefused);
  }

  /** Fetches as much as a source with damaged SSTables can read. */
  public Procedure readable(RangeFetch.Services services, Progress progress) {
    return fetch(services, progress, RangeFetch::acceptingDamage, Procedure::fail);
  }

  /** Fetches everything, and converts it into the rows of another table. */
  public Procedure into(RangeFetch.Services services, UnaryOperator<Mutation> conversion) {
    return fetch(services, new Progress() {}, fetch -> fetch.into(conversion), Procedure::fail);
  }

  private Procedure fetch(
      RangeFetch.Services services,
      Progress progress,
      UnaryOperator<RangeFetch> variant,
      Function<String, Procedure> ifRefused) {
    return steps()
        .<Procedure>receive(
            next -> {
              RangeFetch.Listener listener = new Outcome(progress, ifRefused, next);
              RangeFetch fetch =
                  new RangeFetch(
                          services,
                          source,
                          tables.getFirst(),
                          ofRegisters,
                          false,
                          tokens.last(),
                          listener)
                      .withRegistersOf(tables);
              variant.apply(fetch).start(RangePosition.startOf(tokens.first()));
            },
            next -> next);
  }

  private record Outcome(
      Progress progress, Function<String, Procedure> ifRefused, Consumer<Procedure> next)
      implements RangeFetch.Listener {
    @Override
    public void reached(RangePosition position, long bytes) {
      progress.copied(bytes);
    }

    @Override
    public void receivedRegisters(PartitionRows registers) {
      progress.receivedRegisters(registers);
    }

    @Override
    public void done() {
      next.accept(NOTHING);
    }

    @Override
    public void failed(String why) {
      next.accept(fail(why));
    }

    @Override
    public void refused(String why) {
      next.accept(ifRefused.apply(why));
    }
  }
}
