package io.lynse.objectstore.store;

import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;
import io.lynse.objectstore.store.ObjectStoreSettings.S3Bucket;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.AbortMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.DeleteObjectRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectResponse;
import software.amazon.awssdk.services.s3.model.DeletedObject;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;
import software.amazon.awssdk.utils.Md5Utils;
import software.amazon.awssdk.utils.SdkAutoCloseable;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Gatherers;

/**
 * An object store in an S3 bucket. Each uploaded part is buffered and sent with a Content-MD5
 * header, which every S3-compatible server verifies. The SDK's trailing checksums are disabled,
 * because many of those servers reject them.
 */
public final class S3ObjectStore implements ObjectStore {

    /** A larger object is uploaded in parts. */
    static final int PART_BYTES = 8 << 20;

    private static final int PARTS_MAX = 10_000; // the limit of S3
    private static final int ATTEMPTS = 3;

    /** The limit for a request with all its attempts. A download's body is not included. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);

    /** Lets all parts in flight share a link of 256 KiB/s. A stall is detected much sooner. */
    private static final Duration CALL_TIMEOUT_PER_MIB =
            Duration.ofSeconds(4L * UploadBuffers.PARTS_IN_FLIGHT_MAX);

    private static final Logger log = LoggerFactory.getLogger(S3ObjectStore.class);

    private final S3Bucket settings;
    private final AwsCredentialsProvider credentials;
    private final int pageSize;
    private final S3Client client;
    private final S3HttpClient http;
    private final UploadBuffers buffers = new UploadBuffers();
    private final AtomicBoolean versioned = new AtomicBoolean();
    private volatile boolean batchesSupported = true;
    private volatile boolean closed;

    /** Uses the standard credential chain of the AWS SDK. */
    public S3ObjectStore(S3Bucket settings) {
        this(settings, DefaultCredentialsProvider.builder().build(), 1_000);
    }

    S3ObjectStore(S3Bucket settings, AwsCredentialsProvider credentials, int pageSize) {
        this(settings, credentials, pageSize, S3HttpClient.STALL_TIMEOUT);
    }

    S3ObjectStore(
            S3Bucket settings,
            AwsCredentialsProvider credentials,
            int pageSize,
            Duration writeTimeout) {
        http = new S3HttpClient(settings, writeTimeout);
        this.settings = settings;
        this.credentials = credentials;
        this.pageSize = pageSize;
        S3ClientBuilder builder =
                S3Client.builder()
                        .region(Region.of(settings.region()))
                        .credentialsProvider(new S3Credentials(credentials))
                        .forcePathStyle(settings.forcePathStyle())
                        // Many servers require Content-MD5 for DeleteObjects.
                        .addPlugin(LegacyMd5Plugin.create())
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                        // 100-continue would add a round trip to each upload.
                        .serviceConfiguration(
                                s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false))
                        .httpClient(http)
                        .overrideConfiguration(all ->
                                all.apiCallTimeout(CALL_TIMEOUT)
                                        .retryStrategy(
                                                AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                                        .maxAttempts(ATTEMPTS)
                                                        .build()));
        if (settings.endpoint() != null) builder.endpointOverride(settings.endpoint());
        client = builder.build();
    }

    @Override
    public void put(String key, long bytes, ObjectContent content) {
        if (bytes > PART_BYTES) {
            call("write", key, () -> putInParts(key, bytes, content));
            return;
        }
        PutObjectRequest.Builder request =
                PutObjectRequest.builder()
                        .bucket(settings.bucket())
                        .key(fullKey(key))
                        .overrideConfiguration(timeoutFor(bytes));
        Function<byte[], Object> send =
                part ->
                        client.putObject(
                                request.contentMD5(Md5Utils.md5AsBase64(part)).build(), body(part));
        call("write", key, () -> buffers.sendWhole(locate(key), content, bytes, send));
    }

    private Object putInParts(String key, long bytes, ObjectContent content) {
        String fullKey = fullKey(key);
        String uploadId =
                client.createMultipartUpload(r -> r.bucket(settings.bucket()).key(fullKey))
                        .uploadId();
        try {
            long partBytes = Math.max(PART_BYTES, Math.ceilDiv(bytes, PARTS_MAX));
            List<CompletedPart> parts =
                    buffers.sendParts(
                            locate(key),
                            content,
                            bytes,
                            partBytes,
                            (number, part) -> uploadPart(fullKey, uploadId, number, part));
            return client.completeMultipartUpload(
                    CompleteMultipartUploadRequest.builder()
                            .bucket(settings.bucket())
                            .key(fullKey)
                            .uploadId(uploadId)
                            .multipartUpload(upload -> upload.parts(parts))
                            .overrideConfiguration(timeoutFor(partBytes))
                            .build());
        } catch (RuntimeException failed) {
            abort(fullKey, uploadId, failed);
            throw failed;
        }
    }

    private CompletedPart uploadPart(String fullKey, String uploadId, int number, byte[] part) {
        UploadPartRequest request =
                UploadPartRequest.builder()
                        .bucket(settings.bucket())
                        .key(fullKey)
                        .uploadId(uploadId)
                        .partNumber(number)
                        .contentMD5(Md5Utils.md5AsBase64(part))
                        .overrideConfiguration(timeoutFor(part.length))
                        .build();
        String etag = client.uploadPart(request, body(part)).eTag();
        return CompletedPart.builder().partNumber(number).eTag(etag).build();
    }

    /** Frees the uploaded parts. The SDK sends no request from an interrupted thread. */
    private void abort(String fullKey, String uploadId, RuntimeException reason) {
        boolean interrupted = Thread.interrupted();
        try {
            client.abortMultipartUpload(
                    AbortMultipartUploadRequest.builder()
                            .bucket(settings.bucket())
                            .key(fullKey)
                            .uploadId(uploadId)
                            .overrideConfiguration(
                                    r -> r.apiCallTimeout(S3HttpClient.CONNECT_TIMEOUT))
                            .build());
        } catch (RuntimeException failed) {
            reason.addSuppressed(failed);
        } finally {
            if (interrupted) Thread.currentThread().interrupt();
        }
    }

    /** Avoids the copy that {@link RequestBody#fromBytes} makes. */
    private static RequestBody body(byte[] part) {
        return RequestBody.fromContentProvider(
                () -> new ByteArrayInputStream(part), part.length, "application/octet-stream");
    }

    private static AwsRequestOverrideConfiguration timeoutFor(long bytes) {
        return AwsRequestOverrideConfiguration.builder()
                .apiCallTimeout(CALL_TIMEOUT.plus(CALL_TIMEOUT_PER_MIB.multipliedBy(bytes >> 20)))
                .build();
    }

    @Override
    public InputStream get(String key, long offset) {
        return getRange(key, offset, "");
    }

    @Override
    public InputStream get(String key, long offset, long bytes) {
        if (bytes < 1) throw new IllegalArgumentException("empty range: " + bytes);
        return getRange(key, offset, Long.toString(offset + bytes - 1));
    }

    private InputStream getRange(String key, long offset, String lastByte) {
        if (offset < 0) throw new IllegalArgumentException("negative offset: " + offset);
        return new ResumingDownload(
                locate(key),
                offset,
                from -> call("read", key, () -> download(key, from, lastByte)));
    }

    private ResumingDownload.DownloadBody download(String key, long offset, String lastByte) {
        GetObjectRequest.Builder request =
                GetObjectRequest.builder().bucket(settings.bucket()).key(fullKey(key));
        if (offset > 0 || !lastByte.isEmpty()) request.range("bytes=" + offset + "-" + lastByte);
        try {
            ResponseInputStream<GetObjectResponse> in = client.getObject(request.build());
            requireStartsAt(key, offset, in);
            long bytes = Objects.requireNonNullElse(in.response().contentLength(), 0L);
            return new ResumingDownload.DownloadBody(in, bytes);
        } catch (S3Exception failed) {
            if (failed.statusCode() != 416) throw failed;
            // The offset is at or beyond the end of the object.
            return new ResumingDownload.DownloadBody(InputStream.nullInputStream(), 0);
        }
    }

    /** Another range can consist of valid frames too, so their checksums do not detect this. */
    private void requireStartsAt(
            String key, long offset, ResponseInputStream<GetObjectResponse> in) {
        String range = in.response().contentRange();
        if (range == null ? offset == 0 : range.startsWith("bytes " + offset + "-")) return;
        in.abort();
        throw new ObjectStoreException(
                StoreFailure.MISCONFIGURED,
                "Cannot read %s from byte %d: the server returned %s. Use a server and proxies that support range requests."
                        .formatted(locate(key), offset, range == null ? "the whole object" : range),
                null);
    }

    @Override
    public List<ObjectInfo> list(String prefix) {
        var objects = new ArrayList<ObjectInfo>();
        scan(prefix, objects::add);
        objects.sort(Comparator.comparing(ObjectInfo::key));
        return objects;
    }

    @Override
    public void scan(String prefix, Consumer<ObjectInfo> visitor) {
        String token = null;
        do {
            ListObjectsV2Request request =
                    listing(ObjectKeys.checkPrefix(prefix)).continuationToken(token).build();
            var page = call("list", prefix, () -> client.listObjectsV2(request));
            page.contents().stream()
                    .map(this::info)
                    // Other tools create markers for folders, such as "a/".
                    .filter(object -> ObjectKeys.isValid(object.key()))
                    .forEach(visitor);
            token = page.nextContinuationToken();
        } while (token != null && !token.isEmpty());
    }

    private ObjectInfo info(S3Object object) {
        return new ObjectInfo(
                object.key().substring(settings.prefix().length()),
                object.size(),
                object.lastModified());
    }

    @Override
    public List<String> listDirectories(String prefix) {
        ListObjectsV2Request request =
                listing(ObjectKeys.checkDirectory(prefix)).delimiter("/").build();
        int start = request.prefix().length();
        return call(
                "list",
                prefix,
                () ->
                        client.listObjectsV2Paginator(request).commonPrefixes().stream()
                                .map(common -> common.prefix())
                                .map(path -> path.substring(start, path.length() - 1))
                                .filter(ObjectKeys::isValid)
                                .distinct()
                                .sorted()
                                .toList());
    }

    private ListObjectsV2Request.Builder listing(String prefix) {
        return ListObjectsV2Request.builder()
                .bucket(settings.bucket())
                .prefix(settings.prefix() + prefix)
                .maxKeys(pageSize);
    }

    @Override
    public void delete(String key) {
        DeleteObjectRequest request =
                DeleteObjectRequest.builder().bucket(settings.bucket()).key(fullKey(key)).build();
        try {
            DeleteObjectResponse response = call("delete", key, () -> client.deleteObject(request));
            recordVersioning(response.deleteMarker(), response.versionId());
        } catch (ObjectStoreException failed) {
            // Unlike AWS, some servers report the deletion of a missing object as an error.
            if (failed.failure() != StoreFailure.MISSING) throw failed;
        }
    }

    @Override
    public void deleteAll(List<String> keys) {
        keys.stream().gather(Gatherers.windowFixed(DELETE_BATCH_MAX)).forEach(this::deleteBatch);
    }

    /**
     * A batch succeeds even if some of its keys fail. Each key that the server does not confirm
     * gets a request of its own, which retries a transient error and explains a permanent one.
     */
    private void deleteBatch(List<String> keys) {
        var confirmed = new HashSet<String>();
        if (keys.size() > 1 && batchesSupported) {
            for (DeletedObject object : call("delete", keys.getFirst(), () -> sendBatch(keys))) {
                confirmed.add(object.key());
                recordVersioning(object.deleteMarker(), object.deleteMarkerVersionId());
            }
        }
        for (String key : keys) {
            if (!confirmed.contains(fullKey(key))) delete(key);
        }
    }

    private List<DeletedObject> sendBatch(List<String> keys) {
        List<ObjectIdentifier> objects =
                keys.stream()
                        .map(key -> ObjectIdentifier.builder().key(fullKey(key)).build())
                        .toList();
        try {
            return client.deleteObjects(
                            r -> r.bucket(settings.bucket()).delete(all -> all.objects(objects)))
                    .deleted();
        } catch (SdkException failed) {
            int status = failed instanceof S3Exception response ? response.statusCode() : 0;
            // Single requests would add to the load of a server that is throttling.
            if (status == 429 || status == 503) throw failed;
            if (status == 405 || status == 501) batchesSupported = false;
            return List.of();
        }
    }

    /** The response shows the versioning, so the node needs no permission to read that setting. */
    private void recordVersioning(@Nullable Boolean deleteMarker, @Nullable String version) {
        // With suspended versioning, the marker has the version "null" and replaces the object.
        boolean kept =
                Boolean.TRUE.equals(deleteMarker) && version != null && !version.equals("null");
        if (!versioned.getAndSet(kept) && kept) {
            log.atWarn()
                    .addKeyValue("bucket", settings.bucket())
                    .log(
                            "the bucket is versioned, so deletions free no space unless a lifecycle"
                                + " rule expires noncurrent versions; see docs/operations/s3.md");
        }
    }

    @Override
    public boolean keepsDeletedVersions() {
        return versioned.get();
    }

    @Override
    public String locate(String key) {
        return "s3://" + settings.bucket() + "/" + settings.prefix() + key;
    }

    @Override
    public void close() {
        closed = true;
        client.close();
        http.close();
        if (credentials instanceof SdkAutoCloseable closeable) closeable.close();
    }

    private String fullKey(String key) {
        return settings.prefix() + ObjectKeys.checkKey(key);
    }

    private <T> T call(String action, String key, Supplier<T> request) {
        try {
            return request.get();
        } catch (SdkException | UncheckedIOException failed) {
            throw S3Errors.explain(settings, action, locate(key), failed);
        } catch (RuntimeException failed) {
            if (!closed) throw failed;
            throw new ObjectStoreException(
                    StoreFailure.UNAVAILABLE,
                    "Cannot " + action + " " + locate(key) + ": the store is closed.",
                    failed);
        }
    }
}
