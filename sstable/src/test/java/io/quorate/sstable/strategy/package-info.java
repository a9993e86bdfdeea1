/** Tests of the decisions of compaction. */
@NullMarked
package io.quorate.sstable.strategy;

import org.jspecify.annotations.NullMarked;
