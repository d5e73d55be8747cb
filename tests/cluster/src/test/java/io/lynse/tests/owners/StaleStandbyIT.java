package io.lynse.tests.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.config.BeanPostProcessor;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Two coordinators and two groups. A collection is dropped and re-created through the leader while
 * the standby's image is stale.
 */
class StaleStandbyIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int ROWS = 64;

    @TempDir Path directory;
    private final List<Server> coordinators = new ArrayList<>();
    private final List<SuspendableAuthority> authorities = new ArrayList<>(); // one per coordinator
    private ShardNodes nodes;
    private Api leader;
    private Api standby;

    @BeforeEach
    void start() throws Exception {
        nodes = new ShardNodes(directory.resolve("nodes"), 2);
        var groups = nodes.addresses().stream().map(node -> Map.of("primary", node.uri())).toList();
        var cluster =
                ClusterConfigFile.parse(
                        directory.resolve("cluster.json"),
                        Api.JSON.writeValueAsString(
                                Map.of("bucket_count", 64, "shard_groups", groups)));
        List<Integer> ports = FreePorts.find(2);
        leader = coordinator("c1", ports.getFirst(), cluster);
        await().atMost(TIMEOUT)
                .until(() ->
                        leader.post("/create_database", Map.of("database_name", "db")).status()
                                == 200);
        standby = coordinator("c2", ports.getLast(), cluster);
        create(2);
        assertThat(write(standby, 0, 2).status()).isEqualTo(200);
    }

    private Api coordinator(String id, int port, ClusterConfig cluster) {
        var settings =
                new CoordinatorSettings(
                        cluster,
                        directory.resolve(id + ".json"),
                        ApiKeys.NONE,
                        id,
                        "http://127.0.0.1:" + port,
                        Duration.ofSeconds(60),
                        cluster.inferredOwners(),
                        TIMEOUT);
        Map<String, ?> properties =
                Map.of(
                        "server.port",
                        port,
                        "server.address",
                        "127.0.0.1",
                        "lynse.health.interval",
                        "500ms");
        coordinators.add(
                Server.coordinator(
                        settings,
                        properties,
                        new BeanPostProcessor() {
                            @Override
                            public Object postProcessAfterInitialization(Object bean, String name) {
                                if (!(bean instanceof MetadataAuthority authority)) return bean;
                                authorities.add(new SuspendableAuthority(authority));
                                return authorities.getLast();
                            }
                        }));
        return Api.at(port);
    }

    @AfterEach
    void stop() {
        authorities.forEach(SuspendableAuthority::resume);
        coordinators.reversed().forEach(Server::close);
        nodes.close();
    }

    @Test
    void staleStandbyRoutesToRecreatedCollection() throws Exception {
        authorities.getLast().suspend();
        recreate(2);
        ApiResponse written = write(standby, 1000, 2);
        assertThat(written.status()).as("%s", written).isEqualTo(200);
        assertThat(count()).isEqualTo(ROWS);

        authorities.getLast().suspend();
        recreate(3);
        ApiResponse longer = write(standby, 2000, 3);
        assertThat(longer.status()).as("%s", longer).isEqualTo(200);
        assertThat(count()).isEqualTo(ROWS);

        authorities.getLast().suspend();
        leader.callWithRetry("/drop_collection", collectionBody());
        ApiResponse gone = write(standby, 3000, 3);
        assertThat(gone.status()).as("%s", gone).isEqualTo(404);
        assertThat(gone.error()).contains("docs");
    }

    private void recreate(int dimension) {
        leader.callWithRetry("/drop_collection", collectionBody());
        create(dimension);
    }

    private void create(int dimension) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() ->
                        leader.post("/required_collection", with("dim", dimension)).status()
                                == 200);
    }

    private static ApiResponse write(Api api, int firstId, int dimension) {
        return api.postWithRetry(
                "/upsert",
                with(
                        "ids",
                        IntStream.range(firstId, firstId + ROWS).boxed().toList(),
                        "vectors",
                        Collections.nCopies(ROWS, Collections.nCopies(dimension, 1.0))));
    }

    private long count() throws Exception {
        return leader.call("/collection_shape", collectionBody()).at("/shape/0").asLong();
    }

    private static Map<String, Object> collectionBody() {
        return with();
    }

    private static Map<String, Object> with(Object... more) {
        var all =
                new HashMap<String, Object>(
                        Map.of("database_name", "db", "collection_name", "docs"));
        for (int i = 0; i < more.length; i += 2) all.put((String) more[i], more[i + 1]);
        return all;
    }
}
