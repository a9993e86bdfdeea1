package io.quorate.environment;

import java.util.List;

/**
 * The encryption of a connection, and the certificate of its client.
 *
 * @param protocol the version, such as {@code TLSv1.3}
 * @param identities the names in the verified certificate of the client: its URIs, such as {@code
 *     spiffe://shop/web}, and then its common name. Empty if the client has sent no certificate
 * @param expiresSeconds wall time at which the certificate of the client expires; {@link
 *     Long#MAX_VALUE} if the client has sent none
 */
public record TlsSession(
    String protocol, String cipherSuite, List<String> identities, long expiresSeconds) {}
