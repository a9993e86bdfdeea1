package io.quorate.environment;

import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The address of a folder in S3, or in a compatible store. Values that are null are found as the
 * AWS command line finds them: in variables, in {@code ~/.aws}, or in the role of the machine.
 *
 * @param prefix the folder, without slashes at its ends; empty for the whole bucket
 * @param endpoint the server, if it is not that of AWS
 * @param credentialsFile a file in the format of {@code ~/.aws/credentials}. It is read for each
 *     request
 * @param caFile the authorities that may have issued the certificate of the server; null for those
 *     that the JDK trusts
 * @param isVirtualHosted true if the name of the bucket goes before the host name of the endpoint,
 *     and false if it goes into the path
 */
public record Bucket(
    String name,
    String prefix,
    @Nullable URI endpoint,
    @Nullable String region,
    @Nullable Path credentialsFile,
    @Nullable Path caFile,
    boolean isVirtualHosted) {

  /** A bucket at a server with a public certificate, which takes the name in the path. */
  public Bucket(
      String name,
      String prefix,
      @Nullable URI endpoint,
      @Nullable String region,
      @Nullable Path credentialsFile) {
    this(name, prefix, endpoint, region, credentialsFile, null, false);
  }

  /** Returns the URL of an object or folder. */
  public String url(String key) {
    return ("s3://" + name + "/" + ObjectStore.key(prefix, key)).replaceFirst("/$", "");
  }
}
