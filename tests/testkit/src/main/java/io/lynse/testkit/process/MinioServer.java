package io.lynse.testkit.process;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A MinIO process on loopback with one bucket. {@code .ci/full} installs the program. A test begins
 * with {@code assumeTrue(MinioServer.isInstalled())}.
 */
public final class MinioServer implements AutoCloseable {

    public static final String BUCKET = "lynse-test";
    public static final String REGION = "us-east-1";
    public static final String ACCESS_KEY = "test-access-key";
    public static final String SECRET_KEY = "test-secret-key";

    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static final Path PROGRAM =
            Path.of(
                    Objects.requireNonNullElse(
                            System.getenv("XDG_CACHE_HOME"),
                            System.getProperty("user.home") + "/.cache"),
                    "lynse-tools/minio-env/bin/minio");

    private final Path directory;
    private final String address = "127.0.0.1:" + FreePorts.find(1).getFirst();
    private @Nullable LynseProcess process;

    /** Configures a server that keeps its data and {@code minio.log} in the directory. */
    public MinioServer(Path directory) throws IOException {
        this.directory = directory.toAbsolutePath();
        Files.createDirectories(bucketDirectory());
    }

    /**
     * Returns the directory of the objects. MinIO treats each directory of its drive as a bucket.
     */
    public Path bucketDirectory() {
        return directory.resolve("minio-data").resolve(BUCKET);
    }

    public static boolean isInstalled() {
        return Files.isExecutable(PROGRAM);
    }

    /** Starts the server and waits until it is ready. A restart keeps the port and the objects. */
    public MinioServer start() throws IOException {
        if (process != null) throw new IllegalStateException("MinIO is already running");
        Map<String, String> variables =
                Map.of(
                        "MINIO_ROOT_USER",
                        ACCESS_KEY,
                        "MINIO_ROOT_PASSWORD",
                        SECRET_KEY,
                        "MINIO_SITE_REGION",
                        REGION,
                        "MINIO_UPDATE",
                        "off",
                        "MINIO_BROWSER",
                        "off",
                        "MINIO_CALLHOME_ENABLE",
                        "off");
        List<String> command =
                List.of(
                        PROGRAM.toString(),
                        "server",
                        "--quiet",
                        "--address",
                        address,
                        "--certs-dir",
                        "minio-certs",
                        "minio-data");
        LynseProcess started = LynseProcess.launch("minio", directory, variables, command);
        process = started;
        var api = new Api(endpoint(), "");
        await().atMost(START_TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    started.assertAlive();
                    return api.get("/minio/health/cluster").status() == 200;
                });
        return this;
    }

    /** Kills the server, so that connections are refused until the next {@link #start}. */
    public void stop() {
        if (process != null) process.kill();
        process = null;
    }

    /** Suspends the server, so that requests time out until {@link #resume}. */
    public void pause() throws IOException {
        Objects.requireNonNull(process, "MinIO is not running").signal("STOP");
    }

    public void resume() throws IOException {
        Objects.requireNonNull(process, "MinIO is not running").signal("CONT");
    }

    public String endpoint() {
        return "http://" + address;
    }

    /** Returns the variables that make a node use the bucket. */
    public Map<String, String> environment() {
        return Map.of(
                "LYNSE_STORAGE_S3_BUCKET", BUCKET,
                "LYNSE_STORAGE_S3_REGION", REGION,
                "LYNSE_STORAGE_S3_ENDPOINT", endpoint(),
                "LYNSE_STORAGE_S3_FORCE_PATH_STYLE", "true",
                "AWS_ACCESS_KEY_ID", ACCESS_KEY,
                "AWS_SECRET_ACCESS_KEY", SECRET_KEY,
                "AWS_EC2_METADATA_DISABLED", "true");
    }

    @Override
    public void close() {
        stop();
    }
}
