/**
 * The marks of the places where a node destroys data ({@link
 * io.quorate.environment.steps.IrreversibleStep}). Only simulations watch them.
 */
@NullMarked
package io.quorate.environment.steps;

import org.jspecify.annotations.NullMarked;
