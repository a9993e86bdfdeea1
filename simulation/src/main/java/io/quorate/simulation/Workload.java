package io.quorate.simulation;

import java.util.List;

/**
 * The kinds of clients in a run. Each checks its answers, and demands a least amount of checked
 * work. If the faults have prevented that work, the clients go on after the faults.
 */
public enum Workload implements Ingredient {
  /** Registers with one writer each, at ONE, QUORUM and ALL. */
  REGISTERS("reads", 100),
  /** Registers at ONE with causal contexts. */
  CAUSAL_READS("causal_reads", 100),
  COUNTERS("increments", 20),
  /** A register in the metadata ring. */
  METADATA("metadata_reads", 5),
  CONDITIONAL_UPDATES("swaps", 10),
  /** Keyspaces and tables are created, altered, truncated and dropped. */
  SCHEMA_CHANGES("schema_changes", 3),
  /** Rows are written and deleted, and their tombstones are purged early. */
  DELETES("acknowledged_deletes", 20),
  /** Queries by indexes, with filters, in groups and as JSON. */
  QUERIES("checked_queries", 50),
  VIEWS("checked_views", 50),
  /** Vector searches. */
  SEARCHES("checked_searches", 50),
  /** Transactions that append to lists. */
  LISTS("list_requests", 30),
  /** Transactions that move money. */
  BANK("bank_answers", 2),
  /** Transactions on a pair of rows that expire. */
  PAIRS("reads_of_pairs", 3),
  /** Tombstones are purged while the intents of their rows wait. */
  DELETED_PAIRS("deleted_rows", 2),
  /** Transactions on the ends of two queues. */
  QUEUES("ends_of_queues", 3),
  /** Backups are made, cancelled and deleted. */
  BACKUPS("complete_backups", 1),
  /** The bank is backed up, and restored at the end. */
  RESTORES("backups_of_the_bank", 1);

  private final String unit;
  private final int least;

  Workload(String unit, int least) {
    this.unit = unit;
    this.least = least;
  }

  /** The name of the count that measures the checked work. */
  String unit() {
    return unit;
  }

  int least() {
    return least;
  }

  Actor newActor(Simulation run) {
    return switch (this) {
      case REGISTERS -> new RegisterClients(run);
      case CAUSAL_READS -> new CausalClients(run);
      case COUNTERS -> new Counters(run.cluster, run.has(NegativeControl.REPEATED_INCREMENTS));
      case METADATA -> new MetadataRegister(run.cluster, !run.has(NegativeControl.NO_READ_INDEX));
      case CONDITIONAL_UPDATES -> new ConditionalRegisters(run.cluster);
      case SCHEMA_CHANGES ->
          new SchemaClient(run.cluster, run.has(Setting.SPARSE_RING) ? run.recipe.replicas() : 3);
      case DELETES -> new DeletedRows(run);
      case QUERIES ->
          new QueryClients<>(
              run, RandomQuery.KEYSPACE, List.of(RandomQuery.Index.values()), RandomQuery::new);
      case VIEWS ->
          new QueryClients<>(
              run, ViewQuery.KEYSPACE, List.of(ViewQuery.View.values()), ViewQuery::new);
      case SEARCHES -> new SearchClients(run);
      case LISTS -> new ListAppends(run.clients, run.world.random(), run.has(Setting.ERASURES));
      case BANK -> new BankClients(run.clients, run.world.random());
      case PAIRS, DELETED_PAIRS -> new PairedRows(run.clients, run.world, this == DELETED_PAIRS);
      case QUEUES -> new TwinQueues(run.clients, run.world.random());
      case BACKUPS -> new BackupClients(run);
      case RESTORES -> new BankRestores();
    };
  }
}
