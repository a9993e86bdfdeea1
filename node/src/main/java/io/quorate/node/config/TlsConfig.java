package io.quorate.node.config;

import io.quorate.environment.TlsMode;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The settings for the encryption of connections.
 *
 * @param caFile the authorities that issue the certificates of nodes
 * @param clientCaFile the authorities that issue the certificates of clients
 * @param clusterSecret proves to other nodes that this node is a member, without a certificate
 */
public record TlsConfig(
    @Nullable Path certificateFile,
    @Nullable Path keyFile,
    @Nullable Path caFile,
    @Nullable Path clientCaFile,
    @Nullable SecretSource clusterSecret,
    TlsMode clients,
    TlsMode admin,
    TlsMode internode) {

  static final TlsConfig OFF =
      new TlsConfig(null, null, null, null, null, TlsMode.OFF, TlsMode.OFF, TlsMode.OFF);

  private static final String CERTIFICATE = "tls_certificate_file and tls_key_file";
  private static final String NODE_KEYS =
      "cluster_secret_file (or QUORATE_CLUSTER_SECRET), or tls_certificate_file, tls_key_file and"
          + " tls_ca_file";

  /**
   * @param guardsLogins whether the node requires logins, and other machines can reach it
   */
  static TlsConfig read(ConfigValues values, boolean guardsLogins) {
    Path certificate = values.path("tls_certificate_file");
    Path key = values.path("tls_key_file");
    if ((certificate == null) != (key == null)) {
      throw values.error("set both " + CERTIFICATE + ", or neither");
    }
    Path ca = values.path("tls_ca_file");
    Path clientCa = values.path("tls_client_ca_file");
    SecretSource secret = values.secret("cluster_secret_file", "QUORATE_CLUSTER_SECRET");
    boolean hasCertificate = certificate != null;
    boolean hasNodeKeys = secret != null || (hasCertificate && ca != null);
    boolean hasPortForNodes = !"none".equals(values.get("seeds"));
    if (guardsLogins && hasPortForNodes && !hasNodeKeys && !values.has("internode_tls")) {
      throw values.error(
          "anyone could get around the login through the port for other nodes: set "
              + NODE_KEYS
              + "; or set 'internode_tls: off' if only nodes can reach that port");
    }
    if (guardsLogins && !hasCertificate && !values.has("client_tls")) {
      throw values.error(
          "clients would send their passwords in plain text: set "
              + CERTIFICATE
              + ", which 'quorate certificates' creates; or set 'client_tls: off' if nobody else"
              + " can read the network");
    }
    TlsMode usual = guardsLogins ? TlsMode.REQUIRED : TlsMode.OPTIONAL;
    TlsMode clients = mode(values, "client_tls", hasCertificate, usual, CERTIFICATE);
    // The admin port takes the same passwords.
    TlsMode usualOfAdmin = clients == TlsMode.REQUIRED ? usual : TlsMode.OPTIONAL;
    TlsMode admin = mode(values, "admin_tls", hasCertificate, usualOfAdmin, CERTIFICATE);
    TlsMode internode = mode(values, "internode_tls", hasNodeKeys, TlsMode.REQUIRED, NODE_KEYS);
    boolean servesClients = clients != TlsMode.OFF || admin != TlsMode.OFF;
    String unused = "while client_tls and admin_tls are off: switch one on, or remove it";
    values.refuseIgnored(
        hasCertificate && !servesClients && (internode == TlsMode.OFF || ca == null),
        "tls_certificate_file",
        unused);
    values.refuseIgnored(clientCa != null && !servesClients, "tls_client_ca_file", unused);
    values.refuseIgnored(
        ca != null && !hasNodeKeys, "tls_ca_file", "alone: set " + CERTIFICATE + ", or remove it");
    values.refuseIgnored(
        secret != null && internode == TlsMode.OFF,
        "the cluster secret",
        "while internode_tls is off: remove one of them");
    return new TlsConfig(
        certificate, key, ca, clientCa == null ? ca : clientCa, secret, clients, admin, internode);
  }

  private static TlsMode mode(
      ConfigValues values, String key, boolean hasKeys, TlsMode usual, String keyNames) {
    TlsMode mode = values.choice(key, hasKeys ? usual : TlsMode.OFF);
    if (mode != TlsMode.OFF && !hasKeys) {
      throw values.error(key + " is " + mode + ": set " + keyNames);
    }
    return mode;
  }

  public boolean isOff() {
    return clients == TlsMode.OFF && admin == TlsMode.OFF && internode == TlsMode.OFF;
  }
}
