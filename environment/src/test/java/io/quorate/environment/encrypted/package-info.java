@NullMarked
package io.quorate.environment.encrypted;

import org.jspecify.annotations.NullMarked;
