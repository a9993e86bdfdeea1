/** The configuration of a node. */
@NullMarked
package io.quorate.node.config;

import org.jspecify.annotations.NullMarked;
