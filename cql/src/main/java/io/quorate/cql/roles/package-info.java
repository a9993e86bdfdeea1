/**
 * Statements about roles and permissions.
 *
 * <ul>
 *   <li>{@code RoleChanges}: the entry point for CREATE ROLE, GRANT and the like. {@code
 *       RolePlanner} converts a statement to a change of the metadata. {@code RoleSettings}: the
 *       options of a role.
 *   <li>{@code RoleListings}: the LIST statements.
 *   <li>{@code Passwords}: hashes and checks passwords, on a thread of its own.
 * </ul>
 */
@NullMarked
package io.quorate.cql.roles;

import org.jspecify.annotations.NullMarked;
