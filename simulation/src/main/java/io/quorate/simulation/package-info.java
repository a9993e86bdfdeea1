/**
 * Simulations of whole clusters of real nodes in one thread, with faults, workloads, histories and
 * checkers.
 *
 * <ul>
 *   <li>{@link io.quorate.simulation.SimulatedCluster}: nodes on simulated hosts.
 *   <li>{@link io.quorate.simulation.Registers}: a table of single-writer registers and the
 *       operations on it. {@link io.quorate.simulation.History}: the results of all operations.
 *       {@code Counters}: a table of counters.
 *   <li>{@link io.quorate.simulation.Faults}: random partitions, crashes and pauses.
 *   <li>{@link io.quorate.simulation.ShapeSimulation}: a run of a cluster whose nodes change.
 *       {@code Operator} lets nodes join and leave, {@code SchemaClient} changes the schema, and
 *       {@code MetadataRegister} is a register in the metadata. {@code MetadataChecker} and {@code
 *       OwnershipSteps} check every step, {@code Linearizability} the history at the end. {@code
 *       Story} is the log of the run. {@code FlawedMessaging} contains the negative controls.
 *   <li>{@link io.quorate.simulation.ClusterSimulation}: a run of a cluster with three fixed nodes.
 *   <li>{@link io.quorate.simulation.CausalSimulation}: a run with clients that expect to see
 *       nothing older than before ({@code CausalClients}).
 *   <li>{@link io.quorate.simulation.DeletesSimulation}: a run with nodes that are away for long.
 *       Deleted rows must not come back ({@code DeletedRows}, {@code SmallRows}), also after
 *       imports ({@code SnapshotImports}) and long changes of ownership ({@code StalledFetches}).
 *   <li>{@link io.quorate.simulation.QueriesSimulation}: a run with queries by indexes, in groups
 *       and as JSON. {@code QueryClients} send each {@code RandomQuery} through a {@code
 *       CqlClient}, and compare the answer with a full scan of a {@code TableModel}. A {@code
 *       ViewQuery} is the {@code ModelQuery} for a materialized view. {@code SearchClients} check
 *       vector searches.
 *   <li>{@link io.quorate.simulation.TransactionSimulation}: a run with transactions. {@code
 *       TransactionClients} send those of {@code ListAppends}, {@code BankClients} and {@code
 *       PairedRows}. {@code AppendHistory} checks strict serializability. {@code ShortFaults} aim
 *       at Paxos, and {@code SimulatedRestore} restores backups.
 *   <li>{@link io.quorate.simulation.SizeSimulation}: measures the costs of a node in a cluster of
 *       up to a thousand nodes.
 *   <li>{@link io.quorate.simulation.AbsenceLab}: shows a long absence on two tables, one of which
 *       purges tombstones by age.
 *   <li>{@link io.quorate.simulation.BankLab}: compares transfers between {@code Accounts} by
 *       logged batches and by transactions.
 *   <li>{@link io.quorate.simulation.Lab}: compares the consistency levels and the metadata ring in
 *       a network partition. {@code Additions}: clients that add to the same numbers. {@link
 *       io.quorate.simulation.Strip}: their requests over time.
 *   <li>{@link io.quorate.simulation.ElleHistory}: the conditional updates or transactions of a
 *       run, as input for {@code elle-cli}.
 * </ul>
 *
 * <p>Everything is single-threaded. A run depends only on its seed.
 */
@NullMarked
package io.quorate.simulation;

import org.jspecify.annotations.NullMarked;
