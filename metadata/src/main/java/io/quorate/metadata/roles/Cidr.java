package io.quorate.metadata.roles;

import java.math.BigInteger;
import java.net.InetAddress;

/**
 * A network, such as {@code 10.1.0.0/16} (RFC 4632).
 *
 * @param prefixBits the number of leading bits that its addresses share
 */
public record Cidr(InetAddress address, int prefixBits) {
  private static final String FORM = "(\\d{1,3}(\\.\\d{1,3}){3}|[0-9a-fA-F:]{2,39})/\\d{1,3}";

  public Cidr {
    if (prefixBits < 0 || prefixBits > Byte.SIZE * address.getAddress().length) {
      throw new IllegalArgumentException("the prefix is longer than the address");
    }
  }

  /**
   * @throws IllegalArgumentException when the text is not an address with a prefix length
   */
  public static Cidr parse(String text) {
    if (!text.matches(FORM)) {
      throw new IllegalArgumentException("not an address with a prefix length");
    }
    String[] parts = text.split("/");
    return new Cidr(InetAddress.ofLiteral(parts[0]), Integer.parseInt(parts[1]));
  }

  public boolean contains(InetAddress other) {
    byte[] own = address.getAddress();
    byte[] given = other.getAddress();
    int differingBits = new BigInteger(1, own).xor(new BigInteger(1, given)).bitLength();
    return own.length == given.length && differingBits <= Byte.SIZE * own.length - prefixBits;
  }

  @Override
  public String toString() {
    return address.getHostAddress() + "/" + prefixBits;
  }
}
