package io.quorate.lab;

import io.quorate.lab.circle.Egg;

/** Half of a circle between two packages, for the negative control of {@code ArchitectureTest}. */
public record Hen(Egg egg) {}
