/**
 * Simulations of whole clusters of real nodes in one thread, with faults, workloads, histories and
 * checkers.
 *
 * <p>Each package may use only the packages below it:
 *
 * <pre>
 * simulation.lab           experiments that explain the store, and its costs in large clusters
 * simulation               scenarios, workloads and faults
 * simulation.availability  the check that each request gets its answer in time
 * simulation.cluster       the simulated cluster, its clients and its operator
 * simulation.model         histories and models, which check answers and need no cluster
 * </pre>
 *
 * <ul>
 *   <li>{@link io.quorate.simulation.Scenario}: draws the {@link io.quorate.simulation.Recipe} of a
 *       seed from {@link io.quorate.simulation.Workload}, {@link io.quorate.simulation.Fault} and
 *       {@link io.quorate.simulation.Setting}, by the rules of {@code Combinations}. Tests add a
 *       {@code NegativeControl}.
 *   <li>{@link io.quorate.simulation.Simulation}: runs a recipe, and makes a {@link
 *       io.quorate.simulation.Verdict} of its {@code Story}. {@code MetadataChecker} and {@code
 *       OwnershipSteps} check every step, and {@code Liveness} the recovery. {@link
 *       io.quorate.simulation.FaultReduction} finds the faults that a failure needs.
 *   <li>{@code Faults}: lets {@code NetworkFaults}, {@code AddressFaults}, {@code NodeFaults},
 *       {@code StorageFaults}, {@code OwnershipFaults}, {@code SnapshotImports} and the {@code
 *       Operator} strike. A {@code MessageTap} loses single messages.
 *   <li>{@code Actor}: the clients of a workload and their checker. {@code SimulatedSchema} creates
 *       their tables.
 *   <li>{@code RegisterClients} and {@code CausalClients} use {@code Registers}, and record a
 *       {@link io.quorate.simulation.model.History}. {@code Counters}, {@code
 *       ConditionalRegisters}, {@code MetadataRegister}, {@code SchemaClient} and {@code
 *       DeletedRows} have tables of their own. So has {@code LivingValues}.
 *   <li>{@code AllStatements} sends all kinds of statements, at all levels.
 *   <li>{@code ModelClients} compare answers with a model: {@code QueryClients} those to a {@code
 *       RandomQuery} or a {@code ViewQuery} with a {@code TableModel}, and {@code SearchClients}
 *       those to vector searches.
 *   <li>{@code TransactionClients} send the transactions of {@code ListAppends}, {@code
 *       BankClients}, {@code PairedRows} and {@code TwinQueues}. {@code AppendHistory} checks
 *       strict serializability.
 *   <li>{@code UndoClients} write beside a mistaken TRUNCATE or DROP, and undo it.
 *   <li>{@code LongLife} leads a cluster through episodes, while clients write {@code AgingRows}.
 *   <li>{@code FeedClients} write three tables, and each {@code FeedConsumer} follows a {@code
 *       FeedTable}. {@code CellVersions} checks what it receives. {@code FollowedRows} follows rows
 *       with a TTL.
 *   <li>{@code BackupClients} and {@code BankRestores} check backups, with {@code SimulatedBackups}
 *       and {@code SimulatedRestore}.
 * </ul>
 *
 * <p>Everything is single-threaded. A run depends only on its seed.
 */
@NullMarked
package io.quorate.simulation;

import org.jspecify.annotations.NullMarked;
