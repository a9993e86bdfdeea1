/**
 * An example application. {@link io.quorate.example.BoxOffice} has its statements, and {@link
 * io.quorate.example.OpeningNight} runs them against a cluster.
 */
@NullMarked
package io.quorate.example;

import org.jspecify.annotations.NullMarked;
