package io.quorate.tools.circle;

import io.quorate.tools.Hen;

/** The other half of the circle of {@link Hen}. */
public record Egg(Hen hen) {}
