package io.quorate.client;

import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.Response;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The cluster answered with an error. {@link #code} tells the kind, and {@link #details} the
 * numbers of replicas that answered and were required, if the error has them.
 */
public final class ServerException extends QuorateException {
  private static final long serialVersionUID = 1;

  private final ErrorCode code;
  private final transient ErrorDetails details;
  private final @Nullable UUID traceId;

  ServerException(Response.Failure failure) {
    this(failure, null);
  }

  ServerException(Response.Failure failure, @Nullable UUID traceId) {
    super(failure.message());
    this.traceId = traceId;
    this.code = failure.code();
    this.details = failure.details();
  }

  /** Creates the same error with the stack trace of the current thread. */
  ServerException(ServerException original) {
    super(original.getMessage(), original);
    this.traceId = original.traceId;
    this.code = original.code;
    this.details = original.details;
  }

  /** The kind of error. */
  public ErrorCode code() {
    return code;
  }

  /** The additional data of this kind of error. */
  public ErrorDetails details() {
    return details;
  }

  /** The id of the trace; null unless the statement was traced. */
  public @Nullable UUID traceId() {
    return traceId;
  }
}
