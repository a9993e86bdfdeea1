/**
 * {@code bench}: a load generator for any CQL server.
 *
 * <ul>
 *   <li>{@link io.quorate.lab.bench.BenchCommand}: options, schema, the run, the report.
 *   <li>{@link io.quorate.lab.bench.BenchWorkload}: builds the statement of each operation.
 *   <li>{@link io.quorate.lab.bench.KeyChooser}: chooses keys, uniform or Zipfian; pure.
 *   <li>{@link io.quorate.lab.bench.LoadGenerator}: sends requests and measures their latency.
 *   <li>{@link io.quorate.lab.bench.StalledConnections}: clients that never read a response.
 *   <li>{@link io.quorate.lab.bench.Measurements}: the results, as text and JSON. {@code
 *       ResultFile} saves them, and {@code Summary} lays out their text.
 *   <li>{@link io.quorate.lab.bench.IntervalSeries}, {@link io.quorate.lab.bench.Interval}: the
 *       results of each interval of a run.
 *   <li>{@link io.quorate.lab.bench.RepeatedPause}: suspends a server process again and again.
 *   <li>{@link io.quorate.lab.bench.ProcessUsage}: CPU time and memory of server processes.
 *   <li>{@link io.quorate.lab.bench.MachineTime}: CPU time that the hypervisor withheld.
 * </ul>
 *
 * <p>{@code bench suite} measures many shapes of statements, on one server or on two in turns:
 *
 * <ul>
 *   <li>{@link io.quorate.lab.bench.SuiteCommand}: the options and the files.
 *   <li>{@link io.quorate.lab.bench.ComparedServers}: the options that name the servers.
 *   <li>{@link io.quorate.lab.bench.SuiteShape}: the statements and their expected answers.
 *   <li>{@link io.quorate.lab.bench.YcsbMixes}: the operations of the YCSB workloads.
 *   <li>{@link io.quorate.lab.bench.SuiteTable}: the tables and their rows.
 *   <li>{@link io.quorate.lab.bench.SuiteServer}: loads one server, and measures its turns.
 *   <li>{@link io.quorate.lab.bench.ApacheClient}: sends statements and checks their answers.
 *   <li>{@link io.quorate.lab.bench.SuiteResult}, {@link io.quorate.lab.bench.SuiteReport}, {@link
 *       io.quorate.lab.bench.SuiteChart}: the figures, their table and their chart.
 * </ul>
 *
 * <p>{@code bench lasting} is {@code LastingCommand}. A {@code LastingTimeline} samples the {@code
 * LastingLoad}. A {@code LastingChart} draws one {@code LastingResult}, or several. A {@code
 * LoadChart} draws those of several rates. All charts use {@code Svg}.
 *
 * <p>{@code bench vectors} measures vector searches on the same servers:
 *
 * <ul>
 *   <li>{@link io.quorate.lab.bench.VectorsCommand}: the options, the requests and the report.
 *   <li>{@link io.quorate.lab.bench.VectorSet}: vectors from a file, or generated ones.
 *   <li>{@link io.quorate.lab.bench.ExactNeighbours}: the right answer of a search.
 * </ul>
 *
 * <p>{@code bench footprint} measures their disk space: {@link
 * io.quorate.lab.bench.FootprintCommand} loads each {@link io.quorate.lab.bench.FootprintTable},
 * and adds up its files.
 *
 * <p>Only {@code ApacheClient} uses Apache's Java driver. The launcher puts that driver on the
 * class path of {@code bench} alone, and a release does not contain it.
 *
 * <p>Requests are asynchronous: completions run on the driver's event loops and send the next
 * request.
 */
@NullMarked
package io.quorate.lab.bench;

import org.jspecify.annotations.NullMarked;
