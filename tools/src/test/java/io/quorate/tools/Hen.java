package io.quorate.tools;

import io.quorate.tools.circle.Egg;

/** Half of a circle between two packages, for the negative control of {@code ArchitectureTest}. */
public record Hen(Egg egg) {}
