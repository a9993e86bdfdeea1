package io.quorate.admin.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Refuses HTTP requests that were made by web pages. A browser that can reach the admin port sends
 * such requests for any page that it shows, without asking the user.
 *
 * <ul>
 *   <li>Browsers state the origin of a request in {@code Origin} and {@code Sec-Fetch-Site}. Only
 *       the console may send requests, which this node itself has served.
 *   <li>A page can make the name of its own site resolve to this node (DNS rebinding), so that its
 *       requests appear to be same-origin. Therefore {@code Host} must be an address or a name that
 *       the operator has configured.
 * </ul>
 *
 * @param hostNames in lower case
 */
record CrossSiteGuard(Set<String> hostNames) {

  /** Returns the reason why a request is refused; empty if it is allowed. */
  Optional<String> refusal(HttpRequest request) {
    HttpHeaders headers = request.headers();
    List<String> hosts = headers.getAll(HttpHeaderNames.HOST);
    if (hosts.size() > 1) {
      return Optional.of("a request must have only one Host header");
    }
    String host = hosts.isEmpty() ? "" : hosts.getFirst().strip().toLowerCase(Locale.ROOT);
    // Only HTTP/1.0 requests may lack it; browsers always send it.
    if (!hosts.isEmpty() && !isKnown(host)) {
      return Optional.of(
          "the host name '"
              + host
              + "' is not in admin_host_names; ask by address, or add it to quorate.yaml");
    }
    String origin = headers.get(HttpHeaderNames.ORIGIN);
    if (origin != null
        && !origin.equalsIgnoreCase("http://" + host)
        && !origin.equalsIgnoreCase("https://" + host)) {
      return Optional.of("requests from other web sites are refused (Origin: " + origin + ")");
    }
    String site = headers.get("Sec-Fetch-Site");
    boolean isOwn = site == null || site.equals("same-origin") || site.equals("none");
    return isOwn || isFollowedLink(request)
        ? Optional.empty()
        : Optional.of("requests from other web sites are refused (Sec-Fetch-Site: " + site + ")");
  }

  /**
   * Returns whether a user has followed a link, for example from the targets page of Prometheus.
   */
  private static boolean isFollowedLink(HttpRequest request) {
    return request.method().equals(HttpMethod.GET)
        && "navigate".equals(request.headers().get("Sec-Fetch-Mode"))
        && "document".equals(request.headers().get("Sec-Fetch-Dest"));
  }

  /** Returns whether a host, with or without a port, is an address or a configured name. */
  private boolean isKnown(String host) {
    if (host.startsWith("[")) {
      int end = host.indexOf(']');
      return end > 0 && NetUtil.isValidIpV6Address(host.substring(1, end));
    }
    int colon = host.indexOf(':');
    String name = colon < 0 ? host : host.substring(0, colon);
    return NetUtil.isValidIpV4Address(name) || hostNames.contains(name);
  }
}
