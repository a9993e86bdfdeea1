/**
 * The check of promise K8: a request needs the replicas that its level names, and nothing else.
 *
 * <ul>
 *   <li>{@link AvailabilityChecker}: judges each {@code WatchedRequest}, which a {@code
 *       WatchedCoordinator} reports.
 *   <li>{@code TrueHealth}: the faults that nodes and links really have.
 *   <li>{@code Allowance}: the time that the healthy replicas of a request need.
 *   <li>{@link Exemption}: all exceptions to the promise.
 * </ul>
 *
 * <p>The checker draws no random number and schedules no event, so it changes no run. Everything is
 * single-threaded.
 */
@NullMarked
package io.quorate.simulation.availability;

import org.jspecify.annotations.NullMarked;
