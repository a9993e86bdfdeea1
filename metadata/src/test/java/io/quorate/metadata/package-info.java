@NullMarked
package io.quorate.metadata;

import org.jspecify.annotations.NullMarked;
