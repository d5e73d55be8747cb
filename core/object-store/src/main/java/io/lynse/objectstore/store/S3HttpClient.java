package io.lynse.objectstore.store;

import io.lynse.objectstore.store.ObjectStoreSettings.S3Bucket;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The connection pool of an S3 store. A socket has no write timeout, so a timer aborts a request
 * whose body makes no progress, and the SDK retries the request on another connection.
 *
 * <p>Apache HttpClient aborts by closing the TCP socket below TLS. {@code HttpURLConnection} cannot
 * abort a blocked TLS write, because it waits for the writer's lock to send {@code close_notify}.
 */
final class S3HttpClient implements SdkHttpClient {

    /** How long a transfer in either direction may make no progress. */
    static final Duration STALL_TIMEOUT = Duration.ofSeconds(10);

    static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    /** Each open download holds a connection, so the limit is well above the usual concurrency. */
    private static final int CONNECTIONS_MAX = 256;

    private static final int CHECKS_PER_TIMEOUT = 10;

    private static final Logger log = LoggerFactory.getLogger(S3HttpClient.class);

    static {
        // The credential chain builds its own STS client, which needs the same proxy.
        System.getProperties()
                .putIfAbsent(
                        SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(),
                        AwsHttpService.class.getName());
    }

    private final SdkHttpClient pool;
    private final Duration writeTimeout;
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().name("lynse-s3-timeout").daemon().factory());

    S3HttpClient(S3Bucket settings, Duration writeTimeout) {
        this.writeTimeout = writeTimeout;
        Apache5HttpClient.Builder builder =
                new AwsHttpService()
                        .createHttpClientBuilder()
                        .connectionTimeout(CONNECT_TIMEOUT)
                        .socketTimeout(STALL_TIMEOUT)
                        .maxConnections(CONNECTIONS_MAX)
                        .expectContinueEnabled(false);
        settings.readCaBundle()
                .ifPresent(bundle -> builder.tlsTrustManagersProvider(bundle::trustManagers));
        pool = builder.build();
        timer.setRemoveOnCancelPolicy(true);
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        ContentStreamProvider body = request.contentStreamProvider().orElse(null);
        return body == null ? pool.prepareRequest(request) : new MonitoredUpload(request, body);
    }

    @Override
    public String clientName() {
        return pool.clientName();
    }

    @Override
    public void close() {
        timer.shutdown();
        pool.close();
    }

    /** The client reads more of the body only after the socket has accepted the previous bytes. */
    private final class MonitoredUpload implements ExecutableHttpRequest {
        private final String path;
        private final ExecutableHttpRequest request;
        private volatile long progressNanos = System.nanoTime();
        private volatile boolean stalled;

        MonitoredUpload(HttpExecuteRequest original, ContentStreamProvider body) {
            path = original.httpRequest().encodedPath();
            request =
                    pool.prepareRequest(
                            HttpExecuteRequest.builder()
                                    .request(original.httpRequest())
                                    .contentStreamProvider(() -> recordProgress(body.newStream()))
                                    .build());
        }

        private InputStream recordProgress(InputStream body) {
            return new FilterInputStream(body) {
                @Override
                public int read(byte[] buffer, int offset, int length) throws IOException {
                    progressNanos = System.nanoTime();
                    return in.read(buffer, offset, length);
                }
            };
        }

        @Override
        public HttpExecuteResponse call() throws IOException {
            Future<?> checks = scheduleChecks();
            try {
                return request.call();
            } catch (IOException | RuntimeException failed) {
                if (!stalled) throw failed;
                log.atWarn().addKeyValue("path", path).log("stalled upload aborted");
                throw new SocketTimeoutException(
                        "the upload made no progress for " + writeTimeout.toSeconds() + " s");
            } finally {
                checks.cancel(false);
            }
        }

        private Future<?> scheduleChecks() throws IOException {
            long period = writeTimeout.toNanos() / CHECKS_PER_TIMEOUT;
            try {
                return timer.scheduleWithFixedDelay(
                        this::abortIfStalled, period, period, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException closed) {
                throw new IOException("the store is closed", closed);
            }
        }

        private void abortIfStalled() {
            if (System.nanoTime() - progressNanos < writeTimeout.toNanos()) return;
            stalled = true;
            request.abort();
        }

        @Override
        public void abort() {
            request.abort();
        }
    }
}
