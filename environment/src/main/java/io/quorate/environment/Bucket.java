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
 */
public record Bucket(
    String name,
    String prefix,
    @Nullable URI endpoint,
    @Nullable String region,
    @Nullable Path credentialsFile) {

  /** Returns the URL of an object or folder. */
  public String url(String key) {
    return ("s3://" + name + "/" + ObjectStore.key(prefix, key)).replaceFirst("/$", "");
  }
}
