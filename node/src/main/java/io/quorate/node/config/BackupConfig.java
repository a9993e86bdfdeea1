package io.quorate.node.config;

import io.quorate.environment.Bucket;
import io.quorate.environment.DirectoryStore;
import io.quorate.environment.Environment;
import io.quorate.environment.ObjectStore;
import java.net.URI;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The place of backups.
 *
 * @param directory has the backups if there is no bucket
 * @param bytesPerSecond rate limit of the node for the uploads of backups; 0 for none
 */
public record BackupConfig(Path directory, @Nullable Bucket bucket, long bytesPerSecond) {
  private static final String NONE = "none";
  private static final Pattern URL =
      Pattern.compile("s3://([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])((?:/[\\w=-][\\w.=-]*){0,20})/?");
  private static final Pattern ENDPOINT =
      Pattern.compile("https?://([A-Za-z0-9][A-Za-z0-9.-]*|\\[[0-9A-Fa-f:]+])(:\\d{1,5})?/?");

  static BackupConfig read(ConfigValues values) {
    Path directory = values.path("backup_directory", "backups");
    long bytesPerSecond = values.number("backup_throughput", 0, 0, 1 << 30) << 20;
    String address = values.text("backup_s3_url", NONE);
    URI endpoint = endpoint(values);
    String region = values.name("backup_s3_region", NONE);
    Path credentials = values.path("backup_s3_credentials_file");
    Path authorities = values.path("backup_s3_ca_file");
    boolean isVirtualHosted =
        !values.oneOf("backup_s3_addressing", "path", "virtual").equals("path");
    values.refuseIgnored(
        isVirtualHosted && (endpoint == null || endpoint.getAuthority().matches("[0-9.:]+|\\[.*")),
        "backup_s3_addressing",
        "without a host name in backup_s3_endpoint: set that, or remove this key");
    values.refuseIgnored(
        authorities != null && endpoint != null && endpoint.getScheme().equals("http"),
        "backup_s3_ca_file",
        "without TLS: let backup_s3_endpoint begin with https://");
    if (address.equals(NONE)) {
      if (endpoint != null || !region.equals(NONE) || credentials != null || authorities != null) {
        throw values.error("the other backup_s3 keys have no effect without backup_s3_url");
      }
      return new BackupConfig(directory, null, bytesPerSecond);
    }
    Matcher url = URL.matcher(address);
    if (!url.matches()) {
      throw values.error("backup_s3_url must have the form s3://bucket/folder");
    }
    return new BackupConfig(
        directory,
        new Bucket(
            url.group(1),
            url.group(2).replaceFirst("^/", ""),
            endpoint,
            region.equals(NONE) ? null : region,
            credentials,
            authorities,
            isVirtualHosted),
        bytesPerSecond);
  }

  private static @Nullable URI endpoint(ConfigValues values) {
    String text = values.text("backup_s3_endpoint", NONE);
    if (text.equals(NONE)) {
      return null;
    }
    if (!ENDPOINT.matcher(text).matches()) {
      throw values.error("backup_s3_endpoint must have the form https://host or https://host:port");
    }
    return URI.create(text);
  }

  /** Opens the store, without any I/O. It encrypts its objects if the node encrypts its files. */
  public ObjectStore open(Environment environment) {
    return environment
        .files()
        .protect(
            bucket == null
                ? new DirectoryStore(
                    environment.files().unencrypted(), environment.random(), directory)
                : environment.network().bucket(bucket));
  }
}
