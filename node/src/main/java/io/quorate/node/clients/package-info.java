/** The server for CQL clients. */
@NullMarked
package io.quorate.node.clients;

import org.jspecify.annotations.NullMarked;
