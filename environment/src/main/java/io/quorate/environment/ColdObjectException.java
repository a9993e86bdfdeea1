package io.quorate.environment;

import java.io.IOException;

/** An object is intact, but in a storage class that serves no reads, such as Glacier. */
public final class ColdObjectException extends IOException {
  public ColdObjectException(String object) {
    super(
        object
            + " is in a cold storage class, such as Glacier, and cannot be read. Thaw the objects of"
            + " the backup with 'aws s3api restore-object', and remove the rule that moves them there");
  }
}
