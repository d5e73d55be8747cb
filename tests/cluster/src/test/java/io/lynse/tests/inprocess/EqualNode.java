package io.lynse.tests.inprocess;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * An equal node in this JVM, with both Qdrant ports. Its cluster has {@link #GROUPS} shard groups
 * without replicas, and the seed is the only metadata owner.
 *
 * <p>The factories write {@code ID.yaml} and the data directory {@code ID} into a directory. Their
 * argument {@code yaml} has additional top-level keys of that file.
 */
public record EqualNode(Server server, int clusterPort, int qdrantRestPort, int qdrantGrpcPort)
        implements AutoCloseable {

    public static final int GROUPS = 2;

    /** Forms a cluster. */
    public static EqualNode seed(Path directory, String id, String yaml) throws IOException {
        return seed(directory, id, yaml, Map.of());
    }

    /** Forms a cluster, with Spring properties that have no YAML key. */
    public static EqualNode seed(Path directory, String id, String yaml, Map<String, ?> properties)
            throws IOException {
        List<Integer> ports = FreePorts.find(4);
        return start(directory, id, "meta, ingest, query", ports.get(1), ports, yaml, properties);
    }

    /** Starts another node that has this node as its seed. */
    public EqualNode join(Path directory, String id, String yaml) throws IOException {
        return start(
                directory, id, "ingest, query", clusterPort, FreePorts.find(4), yaml, Map.of());
    }

    /** Returns the YAML keys for an API key and a file of further keys. */
    public static String keys(String apiKey, Path keysFile) {
        return "api_key: %s\napi_keys_file: %s\n".formatted(apiKey, keysFile);
    }

    private static EqualNode start(
            Path directory,
            String id,
            String roles,
            int seedPort,
            List<Integer> ports,
            String yaml,
            Map<String, ?> properties)
            throws IOException {
        Path config =
                Files.writeString(
                        directory.resolve(id + ".yaml"),
                        """
                        qdrant: {http_port: %d, grpc_port: %d}
                        cluster:
                          node_id: %s
                          roles: [%s]
                          seeds: ["127.0.0.1:%d"]
                          grpc_port: %d
                          groups: %d
                          replication_factor: 1
                        %s
                        """
                                .formatted(
                                        ports.get(2),
                                        ports.get(3),
                                        id,
                                        roles,
                                        seedPort,
                                        ports.get(1),
                                        GROUPS,
                                        yaml));
        Server server =
                Server.equalNode(
                        config, directory.resolve(id), "127.0.0.1", ports.get(0), properties);
        return new EqualNode(server, ports.get(1), ports.get(2), ports.get(3));
    }

    public Api api() {
        return server.api();
    }

    @Override
    public void close() {
        server.close();
    }
}
