@NullMarked
package io.quorate.node.access;

import org.jspecify.annotations.NullMarked;
