package io.lynse.tests.overload;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;
import io.lynse.tests.overload.Request.Port;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A node with the ports of all APIs. */
record TrialNode(Node process, Map<Port, Integer> ports) {
    static final String ADMIN_KEY = "admin-key-0123456789";
    static final String EXPENSIVE_KEY = "expensive-key-0123456789";
    static final String SMALL_KEY = "small-key-0123456789";
    static final Duration REQUEST_TIMEOUT =
            Duration.ofSeconds(Long.getLong("lynse.timeout-seconds", 10));

    /**
     * The production collector, with C1 only: on a small machine, C2 takes the cores for minutes.
     */
    private static final String JAVA_OPTIONS =
            "-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -Dlynse.warm-up=false "
                    + LynseProcess.FIXED_MEMORY;

    /** Chooses the ports of a node that has not been started. */
    static TrialNode of(Node node) {
        List<Integer> free = FreePorts.find(4);
        return new TrialNode(
                node,
                Map.of(
                        Port.HTTP,
                        node.port(),
                        Port.QDRANT_REST,
                        free.get(0),
                        Port.QDRANT_GRPC,
                        free.get(1),
                        Port.OTLP_GRPC,
                        free.get(2),
                        Port.SYSLOG,
                        free.get(3)));
    }

    /** Returns this node with its variables, and writes its keys file into the directory. */
    TrialNode configure(Path directory, Duration requestTimeout) throws IOException {
        Path keys =
                Files.writeString(
                        directory.resolve("keys"),
                        "expensive read,write %s\nsmall read,write %s\n"
                                .formatted(EXPENSIVE_KEY, SMALL_KEY));
        Node configured =
                process.withVariables(
                        Map.of(
                                "LYNSE_JAVA_OPTS",
                                JAVA_OPTIONS + " " + System.getProperty("lynse.java-options", ""),
                                "LYNSE_API_KEY",
                                ADMIN_KEY,
                                "LYNSE_API_KEYS_FILE",
                                keys.toAbsolutePath().toString(),
                                "LYNSE_CLIENT_REQUEST_TIMEOUT_SECS",
                                Long.toString(requestTimeout.toSeconds()),
                                "LYNSE_QDRANT_HTTP_PORT",
                                Integer.toString(port(Port.QDRANT_REST)),
                                "LYNSE_QDRANT_GRPC_PORT",
                                Integer.toString(port(Port.QDRANT_GRPC)),
                                "LYNSE_INGEST_OTLP_GRPC_LISTEN",
                                "127.0.0.1:" + port(Port.OTLP_GRPC),
                                "LYNSE_SYSLOG_TCP",
                                "127.0.0.1:" + port(Port.SYSLOG),
                                "LYNSE_SYSLOG_INDEX",
                                IngestRequests.STREAM + "-syslog",
                                // The retention rule can drop only sealed blocks.
                                "LYNSE_STORAGE_FLUSH_THRESHOLD",
                                "64mb"));
        return new TrialNode(configured, ports);
    }

    int port(Port port) {
        return Objects.requireNonNull(ports.get(port));
    }

    Api api(Port port, String key) {
        return Api.at(port(port)).withKey(key);
    }

    Api admin() {
        return api(Port.HTTP, ADMIN_KEY);
    }
}
