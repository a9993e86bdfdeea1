/**
 * Coverage-guided fuzzing, by Jazzer, of the code that parses input from outside.
 *
 * <ul>
 *   <li>{@code FuzzTarget}: lists the parsers, with their seed inputs and their clean refusals. The
 *       classes named {@code *Fuzzing} call them, from the parser's package if it is not public.
 *   <li>{@code FuzzedNodes}: real nodes on simulated hosts. {@code Specimens}: the messages and
 *       files of such nodes, from which most seed inputs come.
 *   <li>{@code Checksums}: gets a changed input past the checksums of its format.
 *   <li>{@code Trial}: gives inputs to a target, and tells a refusal from a finding.
 *   <li>{@code FuzzCommand}: {@code tests/fuzz/run}. It starts a {@code JazzerProcess} for each
 *       target.
 * </ul>
 */
package io.quorate.fuzz;
