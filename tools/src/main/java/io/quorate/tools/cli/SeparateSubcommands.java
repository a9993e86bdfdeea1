package io.quorate.tools.cli;

/**
 * Marks a command whose options do not apply to its subcommands. A command line that has both is
 * refused, because the subcommand would ignore the options.
 */
public interface SeparateSubcommands {}
