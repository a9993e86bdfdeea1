package io.quorate.environment.real;

import io.quorate.environment.Bucket;
import io.quorate.environment.ColdObjectException;
import io.quorate.environment.FileFailure;
import io.quorate.environment.FileSystem.StoredFile;
import io.quorate.environment.ObjectStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.StorageClass;

/**
 * A bucket of S3 or of a compatible store, through the AWS SDK. The SDK retries a failed request a
 * few times. The client is created by the first request, which loads the SDK's classes.
 */
final class S3Store implements ObjectStore {
  private static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);
  private static final int NOT_FOUND = 404;
  private static final int PRECONDITION_FAILED = 412;

  private final Bucket bucket;
  private final Duration silenceLimit;
  private @Nullable S3Client client;

  /**
   * @param silenceLimit an attempt fails when the server is silent for this long, or when it takes
   *     four times as long
   */
  S3Store(Bucket bucket, Duration silenceLimit) {
    this.bucket = bucket;
    this.silenceLimit = silenceLimit;
  }

  private synchronized S3Client client() throws IOException {
    if (client == null) {
      client = connect();
    }
    return client;
  }

  private S3Client connect() throws IOException {
    Apache5HttpClient.Builder http =
        Apache5HttpClient.builder()
            .connectionTimeout(CONNECT_LIMIT)
            .socketTimeout(silenceLimit)
            .maxConnections(Integer.MAX_VALUE); // each thread has at most one
    if (bucket.caFile() != null) {
      TrustManager[] trust = {readAuthorities(bucket.caFile())};
      http.tlsTrustManagersProvider(() -> trust);
    }
    // Many compatible stores refuse the SDK's default checksums. Uploads send Content-MD5 instead.
    S3ClientBuilder builder =
        S3Client.builder()
            .httpClientBuilder(http)
            .overrideConfiguration(all -> all.apiCallAttemptTimeout(silenceLimit.multipliedBy(4)))
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false));
    if (bucket.endpoint() != null) {
      builder.endpointOverride(bucket.endpoint()).forcePathStyle(!bucket.isVirtualHosted());
    }
    if (bucket.region() != null) {
      builder.region(Region.of(bucket.region()));
    } else if (bucket.endpoint() != null) {
      // A signature needs a region. That of a cloud machine says nothing about another store.
      builder.region(
          new AwsRegionProviderChain(
                  new SystemSettingsRegionProvider(),
                  new AwsProfileRegionProvider(),
                  () -> Region.US_EAST_1)
              .getRegion());
    }
    Path file = bucket.credentialsFile();
    if (file != null) {
      builder.credentialsProvider(() -> readCredentials(file));
    }
    return builder.build();
  }

  private static TrustManager readAuthorities(Path file) throws IOException {
    try {
      return PemFiles.trust(PemFiles.read(file));
    } catch (IOException e) {
      throw SdkException.create("correct backup_s3_ca_file: " + FileFailure.describe(e), null);
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot use " + file + ": " + e.getMessage(), e);
    }
  }

  /** The messages of the SDK are left out, because they can quote the file. */
  private static AwsCredentials readCredentials(Path file) {
    try {
      ProfileFile profiles =
          ProfileFile.builder()
              .type(ProfileFile.Type.CREDENTIALS)
              .content(Files.readString(file))
              .build();
      try (ProfileCredentialsProvider provider =
          ProfileCredentialsProvider.builder()
              .profileFile(profiles)
              .profileName("default")
              .build()) {
        return provider.resolveCredentials();
      }
    } catch (IOException e) {
      throw SdkException.create("no credentials: " + FileFailure.describe(e), null);
    } catch (SdkException | IllegalArgumentException | IllegalStateException e) {
      throw SdkException.create(
          file
              + " needs the lines [default], aws_access_key_id = ... and aws_secret_access_key = ...",
          null);
    }
  }

  String bucketName() {
    return bucket.name();
  }

  /** Returns the key in the bucket. */
  String fullKey(String key) {
    return ObjectStore.key(bucket.prefix(), key);
  }

  /** Returns the beginning of the keys in a folder, which is empty or ends with a slash. */
  private String fullPrefix(String folder) {
    return fullKey(folder.isEmpty() ? "" : folder + "/");
  }

  /** Sends requests about an object or folder, and turns the SDK's errors into one clear line. */
  <T> T call(String key, Function<S3Client, T> requests) throws IOException {
    try {
      return requests.apply(client());
    } catch (S3Exception e) {
      String code = Objects.toString(e.awsErrorDetails().errorCode(), "");
      if (e.statusCode() == NOT_FOUND && (code.isEmpty() || code.equals("NoSuchKey"))) {
        throw new NoSuchFileException(describe(key));
      }
      if (code.equals("InvalidObjectState")) {
        throw new ColdObjectException(describe(key));
      }
      throw new IOException(describe(key) + ": " + explain(e, code), e);
    } catch (ApiCallAttemptTimeoutException e) {
      throw new IOException(describe(key) + ": the store is too slow: a request timed out", e);
    } catch (SdkException
        | UncheckedIOException
        | IllegalStateException
        | RejectedExecutionException e) {
      // The SDK throws the last two if the store is closed during a request.
      throw new IOException(describe(key) + ": " + explain(e), e);
    }
  }

  private String explain(S3Exception refusal, String code) {
    String answer = code.isEmpty() ? "HTTP status " + refusal.statusCode() : code;
    return switch (refusal.statusCode()) {
      case 301 -> "the bucket is in another region (" + answer + "); correct backup_s3_region";
      case 401, 403 ->
          "access is denied ("
              + answer
              + "); check the credentials and their permissions"
              + (bucket.endpoint() == null ? "" : ", backup_s3_region and backup_s3_addressing");
      case PRECONDITION_FAILED -> "the object was replaced while it was read";
      default ->
          code.equals("NoSuchBucket")
              ? "there is no bucket " + bucket.name() + "; create it"
              : "the store refuses the request ("
                  + answer
                  + "): "
                  + Objects.toString(refusal.awsErrorDetails().errorMessage(), "no reason given");
    };
  }

  private String explain(RuntimeException failure) {
    String message = String.valueOf(failure.getMessage());
    if (message.startsWith("Unable to load credentials")) {
      return "there are no credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, name a"
          + " file with credentials, or give the machine a role";
    }
    if (message.startsWith("Unable to load region")) {
      return "the region of the bucket is not known; set it in backup_s3_region or AWS_REGION";
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof IOException broken) {
        return "the connection to "
            + Objects.toString(bucket.endpoint(), "S3")
            + " has failed: "
            + FileFailure.describe(broken)
            + (broken.getCause() instanceof CertificateException
                ? "; if the store has a private certificate authority, name it in backup_s3_ca_file"
                : "");
      }
    }
    if (failure instanceof RejectedExecutionException) {
      return "the node is stopping";
    }
    return message.lines().findFirst().orElse("");
  }

  @Override
  public String describe(String key) {
    return bucket.url(key);
  }

  @Override
  public StoredFile upload(String key, long sizeBytes) {
    return new S3Upload(this, key, sizeBytes);
  }

  @Override
  public StoredFile open(String key) throws IOException {
    HeadObjectResponse head = head(key);
    return new S3Download(this, key, head.contentLength(), head.eTag());
  }

  private HeadObjectResponse head(String key) throws IOException {
    return call(key, s3 -> s3.headObject(it -> it.bucket(bucket.name()).key(fullKey(key))));
  }

  @Override
  public boolean isCold(String key) throws IOException {
    HeadObjectResponse head = head(key);
    if (head.storageClass() == StorageClass.UNKNOWN_TO_SDK_VERSION) {
      // Other stores have classes of their own, so only a read can tell.
      try (StoredFile object = open(key)) {
        object.read(ByteBuffer.allocate(1), 0);
      } catch (ColdObjectException _) {
        return true;
      }
    }
    return head.archiveStatus() != null || tier(head.storageClassAsString()) == Tier.COLD;
  }

  private static Tier tier(@Nullable String storageClass) {
    return switch (StorageClass.fromValue(storageClass)) {
      case GLACIER, DEEP_ARCHIVE -> Tier.COLD;
      case INTELLIGENT_TIERING, UNKNOWN_TO_SDK_VERSION -> Tier.UNKNOWN;
      case null, default -> Tier.WARM;
    };
  }

  /**
   * Some stores refuse a conditional write, and others ignore the condition. So each caller first
   * announces its content, and then looks for a rival. Of two rivals, the later one sees either the
   * announcement of the earlier one, or its object.
   */
  @Override
  public byte[] claim(String key, byte[] bytes) throws IOException {
    String claims = key + ".claims";
    String own = claims + "/" + UUID.nameUUIDFromBytes(bytes);
    put(own, new byte[0]);
    boolean hasRival = list(claims).stream().anyMatch(each -> !each.key().equals(own));
    if (!exists(key)) {
      if (hasRival) {
        throw new IOException(
            describe(key)
                + ": another cluster or node has begun to create it. Give each cluster its own"
                + " folder, and delete "
                + describe(claims));
      }
      put(key, bytes);
    }
    delete(own);
    return get(key);
  }

  @Override
  public List<Entry> list(String folder) throws IOException {
    int skipped = fullPrefix("").length();
    return call(
        folder,
        s3 ->
            s3
                .listObjectsV2Paginator(it -> it.bucket(bucket.name()).prefix(fullPrefix(folder)))
                .contents()
                .stream()
                .filter(object -> !object.key().endsWith("/")) // the mark of an empty folder
                .map(object ->
                    new Entry(
                        object.key().substring(skipped),
                        object.size(),
                        tier(object.storageClassAsString())))
                .sorted(Comparator.comparing(Entry::key))
                .toList());
  }

  @Override
  public List<String> children(String folder) throws IOException {
    String prefix = fullPrefix(folder);
    return call(
        folder,
        s3 -> {
          List<String> keys = new ArrayList<>();
          for (ListObjectsV2Response page :
              s3.listObjectsV2Paginator(
                  it -> it.bucket(bucket.name()).prefix(prefix).delimiter("/"))) {
            page.contents().forEach(object -> keys.add(object.key()));
            page.commonPrefixes().forEach(below -> keys.add(below.prefix()));
          }
          return keys.stream()
              .map(key -> key.substring(prefix.length()).replace("/", ""))
              .filter(name -> !name.isEmpty())
              .sorted()
              .distinct()
              .toList();
        });
  }

  @Override
  public void delete(String key) throws IOException {
    try {
      call(key, s3 -> s3.deleteObject(it -> it.bucket(bucket.name()).key(fullKey(key))));
    } catch (NoSuchFileException absent) {
      // S3 answers that it has deleted it. Some compatible stores answer with an error.
    }
  }

  @Override
  public void abortUploads(String folder) throws IOException {
    for (MultipartUpload upload : uploads(folder)) {
      call(
          folder,
          s3 ->
              s3.abortMultipartUpload(
                  it -> it.bucket(bucket.name()).key(upload.key()).uploadId(upload.uploadId())));
    }
  }

  /** Returns the multipart uploads that were neither completed nor aborted. */
  List<MultipartUpload> uploads(String folder) throws IOException {
    String prefix = fullPrefix(folder);
    return call(
        folder,
        s3 ->
            s3
                .listMultipartUploadsPaginator(it -> it.bucket(bucket.name()).prefix(prefix))
                .uploads()
                .stream()
                .filter(upload -> upload.key().startsWith(prefix))
                .toList());
  }

  @Override
  public synchronized void close() {
    if (client != null) {
      client.close();
      client = null;
    }
  }
}
