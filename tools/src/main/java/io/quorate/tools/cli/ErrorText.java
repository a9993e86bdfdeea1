package io.quorate.tools.cli;

import io.quorate.client.ConnectionException;
import io.quorate.client.ServerException;
import io.quorate.migrate.files.BadFiles;
import io.quorate.migrate.schema.MigrationRefused;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.types.InvalidValueException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Formats an exception in one line. That of a {@link ServerException} has the numbers of replicas
 * that were required and that answered.
 */
public final class ErrorText {
  private static final Pattern REPLICAS_FAILED =
      Pattern.compile("Operation failed - received \\d+ responses and \\d+ failures");
  private static final String OF_REPLICAS = "Cannot achieve consistency level";

  private static final Pattern OF_METADATA =
      Pattern.compile("the outcome of the change is unknown|The change was made");

  private static final String OF_TRANSACTION = "The transaction ";

  private ErrorText() {}

  /** Formats any exception as one line for the user. */
  public static String describe(Throwable failure) {
    String message =
        switch (failure) {
          case ServerException refused -> of(refused);
          case CommandFailed failed -> String.valueOf(failed.getMessage());
          case MigrationRefused refused -> String.valueOf(refused.getMessage());
          case BadFiles bad -> String.valueOf(bad.getMessage());
          case ConnectionException unreached -> String.valueOf(unreached.getMessage());
          case InvalidValueException invalid -> String.valueOf(invalid.getMessage());
          default -> "internal error: " + failure + " (set QUORATE_DEBUG=1 for a stack trace)";
        };
    return message.strip().replaceAll("\\s*\\R\\s*", "; ");
  }

  public static String of(ServerException error) {
    String kind = error.code().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return switch (error.details()) {
      // The cause is not the replicas of a row, but the metadata ring.
      case ErrorDetails.Unavailable _
          when !String.valueOf(error.getMessage()).startsWith(OF_REPLICAS) ->
          kind + ": " + error.getMessage();
      case ErrorDetails.WriteTimeout _
          when OF_METADATA.matcher(String.valueOf(error.getMessage())).lookingAt() ->
          "timeout: " + error.getMessage();
      case ErrorDetails.WriteTimeout _, ErrorDetails.ReadTimeout _
          when String.valueOf(error.getMessage()).startsWith(OF_TRANSACTION) ->
          "timeout: " + error.getMessage();
      case ErrorDetails.Unavailable d ->
          kind + ": " + needs(d.consistency(), d.required()) + ", " + d.alive() + " alive";
      case ErrorDetails.WriteTimeout d ->
          kind
              + ": "
              + answered(d.consistency(), d.received(), d.required())
              + " in time; the outcome of this "
              + d.writeType()
              + " write is unknown";
      case ErrorDetails.ReadTimeout d ->
          kind + ": " + answered(d.consistency(), d.received(), d.required()) + " in time";
      case ErrorDetails.ReadFailure d ->
          kind + ": " + readFailure(d, String.valueOf(error.getMessage()));
      case ErrorDetails.WriteFailure d ->
          kind
              + ": "
              + answered(d.consistency(), d.received(), d.required())
              + ", others failed; the write may still take effect";
      case ErrorDetails.CasWriteUnknown d ->
          kind
              + ": "
              + answered(d.consistency(), d.received(), d.required())
              + "; whether the condition was applied is unknown";
      case ErrorDetails.None _,
          ErrorDetails.Reason _,
          ErrorDetails.FunctionFailure _,
          ErrorDetails.AlreadyExists _,
          ErrorDetails.Unprepared _ ->
          kind + ": " + error.getMessage();
    };
  }

  /** A coordinator that ends a read itself, as for too many tombstones, names only the cause. */
  private static String readFailure(ErrorDetails.ReadFailure details, String message) {
    Matcher ofReplicas = REPLICAS_FAILED.matcher(message);
    return ofReplicas.lookingAt()
        ? answered(details.consistency(), details.received(), details.required())
            + ", others failed"
            + message.substring(ofReplicas.end())
        : message;
  }

  private static String needs(ConsistencyLevel level, int required) {
    return level + " needs " + required + (required == 1 ? " replica" : " replicas");
  }

  private static String answered(ConsistencyLevel level, int received, int required) {
    return needs(level, required) + ", " + received + " answered";
  }
}
