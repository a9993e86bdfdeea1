/**
 * Roles and their permissions, as in Apache Cassandra 5.0. They are a part of the cluster metadata,
 * so each node has all of them in memory.
 *
 * <ul>
 *   <li>{@link io.quorate.metadata.roles.Roles}: all roles. A {@link
 *       io.quorate.metadata.roles.Role} has {@link io.quorate.metadata.roles.Credentials}, {@link
 *       io.quorate.metadata.roles.RoleLimits}, and permissions.
 *   <li>{@link io.quorate.metadata.roles.Permission}: an action on a {@link
 *       io.quorate.metadata.roles.Resource}, such as a table.
 *   <li>{@link io.quorate.metadata.roles.Access}: the permissions of a role, including the
 *       inherited ones. Each request is checked against it.
 *   <li>{@link io.quorate.metadata.roles.Login}: a client that has proved its role.
 *   <li>{@link io.quorate.metadata.roles.Requester}: the role behind some work that leaves the node
 *       of its client.
 *   <li>{@link io.quorate.metadata.roles.RoleUsage}: counts the connections, requests and scans of
 *       a role on this node.
 *   <li>{@link io.quorate.metadata.roles.Seal}: hides and protects the positions that clients keep.
 *   <li>{@link io.quorate.metadata.roles.Cidr}: a network from which a role may connect.
 * </ul>
 *
 * <p>Invariant: nothing that is derived from the roles outlives them. A change creates a new {@code
 * Roles} object, and each request compares that object with the one that it last used. So there is
 * no cache with an expiry time.
 *
 * <p>Threading: {@code RoleUsage} is safe for concurrent use. All other classes are immutable.
 */
@NullMarked
package io.quorate.metadata.roles;

import org.jspecify.annotations.NullMarked;
