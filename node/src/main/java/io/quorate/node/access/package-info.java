/**
 * Authentication and the audit log. The port for CQL and the admin port both use them.
 *
 * <ul>
 *   <li>{@code AccessParts}: builds the parts of this package.
 *   <li>{@link io.quorate.node.access.Authenticator}: checks a password, a client certificate or a
 *       token, and gives a {@link io.quorate.node.access.LoginVerdict}.
 *   <li>{@code LoginQueues}: slows down clients that guess passwords.
 *   <li>{@link io.quorate.node.access.LoginStart}: prepares the logins when the node starts, and
 *       creates the first superuser.
 *   <li>{@link io.quorate.node.access.AuditLog}: chooses the {@link
 *       io.quorate.node.access.AuditEvent}s to record, by the {@link
 *       io.quorate.node.config.AuditSettings}. {@code RepeatedFailures} counts repetitions. {@code
 *       AuditFile} writes the events, and {@code AuditRotation} makes room.
 *   <li>{@code AuditedNames}: warns of names in these settings that do not exist.
 * </ul>
 *
 * <p>The roles are in {@code metadata.roles}. The module {@code cql} checks the permissions.
 *
 * <p>Invariant: no password, hash or token appears in a log or in an error message.
 *
 * <p>Threads: passwords wait on the first shard, and are hashed on the thread {@code passwords}.
 * Any shard adds audit events, and the thread {@code audit} writes them. The thread {@code
 * audit-rotation} merges the oldest files.
 */
@NullMarked
package io.quorate.node.access;

import org.jspecify.annotations.NullMarked;
