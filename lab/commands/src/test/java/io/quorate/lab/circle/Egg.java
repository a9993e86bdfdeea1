package io.quorate.lab.circle;

import io.quorate.lab.Hen;

/** The other half of the circle of {@link Hen}. */
public record Egg(Hen hen) {}
