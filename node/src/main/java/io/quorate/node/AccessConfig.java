package io.quorate.node;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * The settings for the login of clients.
 *
 * @param allowsAnonymous whether clients may do everything without a login
 * @param superuserPassword the password of the first superuser; null to generate one
 */
public record AccessConfig(boolean allowsAnonymous, @Nullable SecretSource superuserPassword) {
  static final AccessConfig OPEN = new AccessConfig(true, null);

  static AccessConfig read(ConfigValues values, String listenAddress) {
    return new AccessConfig(
        values.flag("allow_anonymous", isLoopback(listenAddress)),
        values.secret("superuser_password_file", "QUORATE_SUPERUSER_PASSWORD"));
  }

  /** Returns whether only the processes of this machine can reach an address. */
  static boolean isLoopback(String address) {
    InetAddress parsed = NetUtil.createInetAddressFromIpAddressString(address);
    return parsed == null ? address.equalsIgnoreCase("localhost") : parsed.isLoopbackAddress();
  }
}
