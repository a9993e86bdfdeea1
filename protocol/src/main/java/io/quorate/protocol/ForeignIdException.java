package io.quorate.protocol;

import java.util.HexFormat;

/**
 * A request names a statement by an id that cannot be from this server, as after a switch from
 * another database. The protocol allows any length, so the client must prepare it again.
 */
public final class ForeignIdException extends ProtocolException {
  private final String hex;

  ForeignIdException(byte[] id) {
    super("A prepared query with an ID of " + id.length + " bytes was not prepared on this host");
    this.hex = HexFormat.of().formatHex(id);
  }

  /** Returns the answer. It repeats the id, by which the client finds its statement. */
  public Response.Failure response() {
    return new Response.Failure(
        ErrorCode.UNPREPARED, String.valueOf(getMessage()), new ErrorDetails.ForeignId(hex));
  }
}
