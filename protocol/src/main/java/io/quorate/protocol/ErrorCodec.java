package io.quorate.protocol;

import io.quorate.protocol.types.ByteSink;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The encoding of errors (native protocol v5, section 8).
 *
 * <pre>
 * error := i32 code | string message | by code:
 * unavailable     u16 consistency | i32 required | i32 alive
 * write timeout   u16 consistency | i32 received | i32 required | string write type | CAS, v5: u16 0
 * read timeout    u16 consistency | i32 received | i32 required | u8 data present
 * read failure    u16 consistency | i32 received | i32 required | reasons | u8 data present
 * write failure   u16 consistency | i32 received | i32 required | reasons | string write type
 * CAS unknown     u16 consistency | i32 received | i32 required
 * function        string keyspace | string function | string list argument types
 * already exists  string keyspace | string table
 * unprepared      short bytes id
 * all others      [string name of a Reason]
 * reasons := i32 n | v5: n times: u8 length, address, u16 code
 * </pre>
 *
 * <p>Only a client that has asked for reasons may get the name. In version 5, Apache's Java driver
 * takes further bytes for the next message.
 */
final class ErrorCodec {
  private ErrorCodec() {}

  static void encode(Response.Failure failure, ProtocolVersion version, ByteSink out) {
    Response.Failure error = version == ProtocolVersion.V3 ? forVersion3(failure) : failure;
    out.writeInt(error.code().code());
    MessageWriter.string(shortened(error.message()), out);
    ErrorDetails details = error.details();
    if (details instanceof ErrorDetails.Unavailable it) {
      MessageWriter.consistency(it.consistency(), out);
      out.writeInt(it.required());
      out.writeInt(it.alive());
    } else if (details instanceof ErrorDetails.WriteTimeout it) {
      counts(it.consistency(), it.received(), it.required(), out);
      MessageWriter.string(it.writeType().name(), out);
      if (it.writeType() == WriteType.CAS && version == ProtocolVersion.V5) {
        out.writeShort(0);
      }
    } else if (details instanceof ErrorDetails.ReadTimeout it) {
      counts(it.consistency(), it.received(), it.required(), out);
      out.writeByte(it.dataPresent() ? 1 : 0);
    } else if (details instanceof ErrorDetails.ReadFailure it) {
      counts(it.consistency(), it.received(), it.required(), out);
      reasons(it.failures(), it.reasons(), version, out);
      out.writeByte(it.dataPresent() ? 1 : 0);
    } else if (details instanceof ErrorDetails.WriteFailure it) {
      counts(it.consistency(), it.received(), it.required(), out);
      reasons(it.failures(), it.reasons(), version, out);
      MessageWriter.string(it.writeType().name(), out);
    } else if (details instanceof ErrorDetails.CasWriteUnknown it) {
      counts(it.consistency(), it.received(), it.required(), out);
    } else if (details instanceof ErrorDetails.FunctionFailure it) {
      MessageWriter.string(it.keyspace(), out);
      MessageWriter.string(it.function(), out);
      MessageWriter.stringList(it.argumentTypes(), out);
    } else if (details instanceof ErrorDetails.AlreadyExists it) {
      MessageWriter.string(it.keyspace(), out);
      MessageWriter.string(it.table(), out);
    } else if (details instanceof ErrorDetails.Unprepared it) {
      MessageWriter.md5(it.statementId(), out);
    } else if (details instanceof ErrorDetails.ForeignId it) {
      out.writeShort(it.hex().length() / 2);
      out.write(HexFormat.of().parseHex(it.hex()));
    } else if (details instanceof ErrorDetails.Reason it) {
      MessageWriter.string(it.name(), out);
    }
  }

  /** Replaces the errors that version 3 lacks, as Cassandra does. */
  private static Response.Failure forVersion3(Response.Failure error) {
    if (error.details() instanceof ErrorDetails.ReadFailure it) {
      return new Response.Failure(
          ErrorCode.READ_TIMEOUT,
          error.message(),
          new ErrorDetails.ReadTimeout(
              it.consistency(), it.received(), it.required(), it.dataPresent()));
    }
    if (error.details() instanceof ErrorDetails.WriteFailure it) {
      return new Response.Failure(
          ErrorCode.WRITE_TIMEOUT,
          error.message(),
          new ErrorDetails.WriteTimeout(
              it.consistency(), it.received(), it.required(), it.writeType()));
    }
    return error.code() == ErrorCode.FUNCTION_FAILURE
        ? new Response.Failure(ErrorCode.INVALID, error.message())
        : error;
  }

  /** Shortens a message, which may quote a long statement, to fit into a protocol string. */
  private static String shortened(String message) {
    int limit = 16_000;
    return message.length() <= limit ? message : message.substring(0, limit) + "...";
  }

  private static void counts(
      ConsistencyLevel consistency, int received, int required, ByteSink out) {
    MessageWriter.consistency(consistency, out);
    out.writeInt(received);
    out.writeInt(required);
  }

  private static void reasons(
      int failures, Map<InetAddress, Integer> reasons, ProtocolVersion version, ByteSink out) {
    out.writeInt(version == ProtocolVersion.V5 ? reasons.size() : failures);
    if (version == ProtocolVersion.V5) {
      reasons.forEach((address, code) -> {
        MessageWriter.address(address, out);
        out.writeShort(code);
      });
    }
  }

  static Response.Failure decode(MessageReader in, ProtocolVersion version) {
    ErrorCode code = ErrorCode.ofCode(in.readInt());
    return new Response.Failure(code, in.string(), details(code, in, version));
  }

  private static ErrorDetails details(ErrorCode code, MessageReader in, ProtocolVersion version) {
    return switch (code) {
      case UNAVAILABLE ->
          new ErrorDetails.Unavailable(in.consistency(), in.readInt(), in.readInt());
      case WRITE_TIMEOUT ->
          new ErrorDetails.WriteTimeout(
              in.consistency(), in.readInt(), in.readInt(), in.name(WriteType.class));
      case READ_TIMEOUT ->
          new ErrorDetails.ReadTimeout(
              in.consistency(), in.readInt(), in.readInt(), in.unsignedByte() != 0);
      case READ_FAILURE, WRITE_FAILURE -> failure(code, in, version);
      case CAS_WRITE_UNKNOWN ->
          new ErrorDetails.CasWriteUnknown(in.consistency(), in.readInt(), in.readInt());
      case FUNCTION_FAILURE ->
          new ErrorDetails.FunctionFailure(in.string(), in.string(), in.stringList());
      case ALREADY_EXISTS -> new ErrorDetails.AlreadyExists(in.string(), in.string());
      case UNPREPARED -> unprepared(in);
      case SERVER_ERROR,
          PROTOCOL_ERROR,
          BAD_CREDENTIALS,
          OVERLOADED,
          IS_BOOTSTRAPPING,
          TRUNCATE_ERROR,
          CDC_WRITE_FAILURE,
          SYNTAX_ERROR,
          UNAUTHORIZED,
          INVALID,
          CONFIG_ERROR ->
          reason(in);
    };
  }

  /**
   * Most errors name no reason. A later version may name others, and another server may append
   * anything.
   */
  private static ErrorDetails reason(MessageReader in) {
    int length = in.remaining() < Short.BYTES ? 0 : in.unsignedShort();
    StringBuilder name = new StringBuilder();
    while (name.length() < length && in.remaining() > 0) {
      name.append((char) in.unsignedByte());
    }
    return ErrorDetails.Reason.named(name.toString());
  }

  private static ErrorDetails failure(ErrorCode code, MessageReader in, ProtocolVersion version) {
    ConsistencyLevel consistency = in.consistency();
    int received = in.readInt();
    int required = in.readInt();
    int failures = in.readInt();
    Map<InetAddress, Integer> reasons = reasons(failures, in, version);
    return code == ErrorCode.READ_FAILURE
        ? new ErrorDetails.ReadFailure(
            consistency, received, required, failures, reasons, in.unsignedByte() != 0)
        : new ErrorDetails.WriteFailure(
            consistency, received, required, failures, reasons, in.name(WriteType.class));
  }

  private static Map<InetAddress, Integer> reasons(
      int count, MessageReader in, ProtocolVersion version) {
    Map<InetAddress, Integer> reasons = new LinkedHashMap<>();
    if (version == ProtocolVersion.V5) {
      for (int i = 0; i < count; i++) {
        reasons.put(in.address(), in.unsignedShort());
      }
    }
    return reasons;
  }

  private static ErrorDetails unprepared(MessageReader in) {
    try {
      return new ErrorDetails.Unprepared(in.statementId());
    } catch (ForeignIdException e) {
      return e.response().details();
    }
  }
}
