package io.quorate.metadata;

import java.util.Collections;
import java.util.SortedSet;

/**
 * The names of features that the previous release does not have. Code uses such a feature only when
 * {@link ClusterMetadata#features} contains its name, which is after the operator has finalized the
 * upgrade. A name is never reused or removed.
 */
public final class Feature {
  /** The features that this build supports. The first release needs none. */
  public static final SortedSet<String> KNOWN = Collections.emptySortedSet();

  private Feature() {}
}
