/**
 * The JSON of the admin port, as records. The node writes them, and the tools read them.
 *
 * <ul>
 *   <li>{@link io.quorate.admin.api.Json}: converts records to JSON and back.
 *   <li>{@code NodeAnswers}, {@code ClusterAnswers}, {@code OverviewAnswers}, {@code TableAnswers},
 *       {@code TaskAnswers}, {@code HistoryAnswers}, {@code OwnershipAnswers}, {@code RingAnswers},
 *       {@code SnapshotAnswers}, {@code RestoreAnswers} and {@code TransactionAnswers}: the
 *       records, by subject, and the routes that answer with them.
 *   <li>{@link io.quorate.admin.api.AdminRoute}: the method, path, parameters and answer of a
 *       route.
 *   <li>{@link io.quorate.admin.api.OwnershipPlan}: the preview of a change of ownership.
 * </ul>
 *
 * <p>The console and the scripts of users read the names too. So a component is never renamed or
 * removed, which {@code JsonTest} checks. States are texts and not enums, because a newer node may
 * have more of them.
 */
@NullMarked
package io.quorate.admin.api;

import org.jspecify.annotations.NullMarked;
