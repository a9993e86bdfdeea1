/**
 * The commands that measure, show and break a cluster. This module uses {@code tools}, so it also
 * builds the program of a release, {@code quorate.jar}.
 *
 * <ul>
 *   <li>{@link AllCommands}: adds these commands to those of {@code tools}.
 *   <li>{@link TrainingRun}: makes the startup cache.
 * </ul>
 *
 * <p>The packages, from the lowest to the highest. Each may use only the ones before it:
 *
 * <ol>
 *   <li>{@code cluster}: faults and load for node processes.
 *   <li>{@code bench}, {@code drill} and {@code demo}: the commands with these names.
 *   <li>{@code sim}: {@code sim} and {@code lab}.
 *   <li>This package.
 * </ol>
 */
@NullMarked
package io.quorate.lab;

import org.jspecify.annotations.NullMarked;
