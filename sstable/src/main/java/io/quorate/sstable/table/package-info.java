/** The SSTables and the settings of a table. */
@NullMarked
package io.quorate.sstable.table;

import org.jspecify.annotations.NullMarked;
