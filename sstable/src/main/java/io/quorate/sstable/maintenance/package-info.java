/** Background work on SSTables. */
@NullMarked
package io.quorate.sstable.maintenance;

import org.jspecify.annotations.NullMarked;
