/**
 * The frozen reader of the commands in the metadata logs of the releases 0.1.0 to 0.5.0. These
 * releases stored what was asked, and each node ran the rules. So their logs mean what their rules
 * made of them, faults included. A cluster stores such commands until its upgrade is finalized.
 *
 * <p><b>Never correct a rule here, and add none.</b> The rules of today are in {@code
 * metadata.rules}, with their reasons. These copies say only where the releases differ. {@code
 * OldCommandsTest} compares them with what each release has computed.
 *
 * <p>{@link OldCommands} is the entrance, and only {@code metadata.log} uses it. Each other class
 * has one subject, and {@code Release} names the versions. A result of null means that a command
 * had no effect.
 *
 * <p>Threading: everything here is immutable, or belongs to one call.
 */
@NullMarked
package io.quorate.metadata.old;

import org.jspecify.annotations.NullMarked;
