package io.quorate.tools.cli;

import io.quorate.environment.Done;
import io.quorate.environment.FileFailure;
import io.quorate.environment.IoCall;
import io.quorate.environment.IoTask;
import java.io.IOException;

/** A command failed for a reason that its user can act on. The message is printed as one line. */
public final class CommandFailed extends RuntimeException {
  public CommandFailed(String message) {
    super(message);
  }

  public CommandFailed(String message, Throwable cause) {
    super(message, cause);
  }

  /**
   * Runs work on files or processes, and ends the command if it fails.
   *
   * @param failure begins the message, such as "cannot read x"; empty if the reason is enough
   */
  public static <T> T call(String failure, IoCall<T> work) {
    try {
      return work.run();
    } catch (IOException e) {
      throw new CommandFailed(
          (failure.isEmpty() ? "" : failure + ": ") + FileFailure.describe(e), e);
    }
  }

  /** Like {@link #call}, for work without a result. */
  public static void run(String failure, IoTask work) {
    call(
        failure,
        () -> {
          work.run();
          return Done.DONE;
        });
  }
}
