package io.lynse.tests.processes.metadata;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import io.lynse.testkit.http.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Three shard nodes, each a group of its own and an owner of the metadata, and coordinators over them. */
public final class Coordinators implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(120);

    private final Path folder;
    private final List<Node> shards = new ArrayList<>();
    private final List<Node> coordinators = new ArrayList<>();
    private final String[] flags;

    /** @param flags of every coordinator */
    Coordinators(String test, String... flags) throws IOException {
        this.flags = flags;
        folder = Repository.freshFolder(test);
        var described = new ArrayList<Map<String, ?>>();
        for (int port : FreePorts.find(3)) {
            Node shard = Node.shard("sg" + shards.size(), port, folder).start();
            shards.add(shard);
            described.add(Map.of("name", shard.name(), "primary", shard.uri()));
        }
        List<String> owners = shards.stream().map(Node::uri).toList();
        Files.writeString(folder.resolve("cluster.json"), Api.JSON.writeValueAsString(Map.of("shard_groups", described, "metadata_owners", owners)));
        shards.forEach(Node::awaitReady);
    }

    /** @param id of the coordinator; two may have the same */
    Node start(String name, String id) throws IOException {
        var all = Stream.concat(Stream.of("--coordinator-id", id), Stream.of(flags)).toArray(String[]::new);
        Node coordinator = Node.coordinator(name, FreePorts.find(1).getFirst(), folder, all);
        coordinators.add(coordinator);
        return coordinator.start().awaitReady();
    }

    static JsonNode status(Node coordinator) {
        try {
            return coordinator.api().get("/coordinator_status").orFail("coordinator_status").params();
        } catch (IOException gone) {
            throw new AssertionError(coordinator.name() + " does not answer", gone);
        }
    }

    public static boolean leads(Node coordinator) {
        return status(coordinator).path("leads").asBoolean();
    }

    static long leaseEpoch(Node coordinator) {
        return status(coordinator).at("/leader/lease_epoch").asLong();
    }

    static void awaitRole(Node coordinator, String role) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(() -> status(coordinator).path("role").asString().equals(role));
    }

    /** Until it leads. @return how long that took */
    static Duration awaitLeading(Node coordinator) {
        long begun = System.nanoTime();
        await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(20)).until(() -> leads(coordinator));
        return Duration.ofNanos(System.nanoTime() - begun);
    }

    @Override
    public void close() {
        coordinators.forEach(Node::close);
        shards.forEach(Node::close);
    }
}
