/**
 * Secondary indexes, as far as memtables and SSTables have them in common.
 *
 * <p>An index maps <em>terms</em>, which are computed from the values of a row, to the keys of
 * rows. A pair of a term and a key is a <em>posting</em>. Each memtable and each SSTable has the
 * postings of its own rows, sorted by term and then by key. A posting is never deleted; it leaves
 * when compaction removes its value. So a search returns <em>candidates</em>: all rows that match,
 * and some that matched earlier. The caller reads these rows and checks them.
 *
 * <ul>
 *   <li>{@link io.quorate.sstable.index.SecondaryIndex}: computes the terms of a row. The engine
 *       knows no schema, so its caller implements this.
 *   <li>{@link io.quorate.sstable.index.TermRange}: the terms that a search wants.
 *   <li>{@link io.quorate.sstable.index.CandidateSearch}: collects the first {@link
 *       io.quorate.sstable.index.Candidates} from several memtables and SSTables.
 *   <li>{@link io.quorate.sstable.index.OrderedSearch}: collects the first {@link
 *       io.quorate.sstable.index.Posting}s of a {@link io.quorate.sstable.index.KeyRange}, for a
 *       materialized view. {@link io.quorate.sstable.index.ScannedPostings} stand in for missing
 *       ones.
 *   <li>{@link io.quorate.sstable.index.PostingKeys}: the bytes of a posting.
 *   <li>{@code VectorSpace}: the vectors of a vector index, which has codes instead of postings.
 *       {@code VectorMeasure} scores them.
 *   <li>{@code CodeList}: the codes around one centroid. {@code SegmentBuilder} divides the codes
 *       of an SSTable into lists, by their {@code Centroids}.
 *   <li>{@code CodeSearch}: finds the nearest of the {@code WantedRows}, with an {@code Estimator}.
 * </ul>
 *
 * <p>Invariant: a memtable or an SSTable either has a posting for each term of its rows, or it is
 * known to lack postings. In the second case, a search reads its rows instead. So the answer does
 * not depend on whether an index was built.
 *
 * <p>Threads: a search belongs to one thread at a time. Everything else is immutable.
 */
@NullMarked
package io.quorate.sstable.index;

import org.jspecify.annotations.NullMarked;
