/** Tests of SSTables as files. */
@NullMarked
package io.quorate.sstable.transfer;

import org.jspecify.annotations.NullMarked;
