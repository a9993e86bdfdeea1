package io.quorate.tools.cli;

import io.quorate.client.ConnectionException;
import io.quorate.client.ServerException;
import io.quorate.environment.FileFailure;
import io.quorate.environment.Printable;
import io.quorate.migrate.files.BadFiles;
import io.quorate.migrate.schema.MigrationRefused;
import io.quorate.protocol.ConsistencyLevel;
import io.quorate.protocol.ErrorCode;
import io.quorate.protocol.ErrorDetails;
import io.quorate.protocol.types.InvalidValueException;
import java.io.IOException;
import java.util.Locale;

/**
 * Formats an exception in one line. That of a {@link ServerException} has the numbers of replicas
 * that were required and that answered.
 */
public final class ErrorText {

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
          case IOException unusable -> FileFailure.describe(unusable);
          default -> "internal error: " + failure + " (set QUORATE_DEBUG=1 for a stack trace)";
        };
    return Printable.line(message.strip().replaceAll("\\s*\\R\\s*", "; "));
  }

  public static String of(ServerException error) {
    return of(error.code(), String.valueOf(error.getMessage()), error.details());
  }

  /** Only the message tells whether the numbers count replicas or voters, so it is always shown. */
  static String of(ErrorCode code, String message, ErrorDetails details) {
    String kind = code.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    String numbers = numbers(details);
    return kind + ": " + message + (numbers.isEmpty() ? "" : " (" + numbers + ")");
  }

  private static String numbers(ErrorDetails details) {
    String unknown = "; the write may still take effect";
    return switch (details) {
      case ErrorDetails.Unavailable d ->
          d.consistency() + ": " + d.required() + " required, " + d.alive() + " alive";
      case ErrorDetails.ReadTimeout d -> answered(d.consistency(), d.received(), d.required());
      case ErrorDetails.ReadFailure d -> answered(d.consistency(), d.received(), d.required());
      case ErrorDetails.WriteTimeout d ->
          answered(d.consistency(), d.received(), d.required()) + unknown;
      case ErrorDetails.WriteFailure d ->
          answered(d.consistency(), d.received(), d.required()) + unknown;
      case ErrorDetails.CasWriteUnknown d ->
          answered(d.consistency(), d.received(), d.required()) + unknown;
      case ErrorDetails.None _,
          ErrorDetails.Reason _,
          ErrorDetails.FunctionFailure _,
          ErrorDetails.AlreadyExists _,
          ErrorDetails.ForeignId _,
          ErrorDetails.Unprepared _ ->
          "";
    };
  }

  private static String answered(ConsistencyLevel level, int received, int required) {
    return level + ": " + required + " required, " + received + " answered";
  }
}
