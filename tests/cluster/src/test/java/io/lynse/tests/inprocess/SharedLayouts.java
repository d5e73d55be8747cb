package io.lynse.tests.inprocess;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.MockEmbeddings;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.FreePorts;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

/**
 * One server of each {@link Layout} in this JVM, for API tests. Each starts on first use and has no
 * API key. Both clusters have {@link EqualNode#GROUPS} shard groups.
 *
 * <p>Other test classes use a server before and afterwards, in any order. A test must therefore use
 * its own database and stream names, and must not stop a server or assume that it is empty.
 */
public final class SharedLayouts implements AutoCloseable {

    /** Rows expire promptly, and a busy machine does not make a node unhealthy. */
    private static final Map<String, Object> PROPERTIES =
            Map.of("lynse.compaction-interval", "2s", "lynse.health.failures", 60);

    private final Path directory;

    /** The actions that stop what has started, the latest first. */
    private final Deque<Runnable> stops = new ArrayDeque<>();

    private @Nullable Server standalone;
    private @Nullable Server coordinator;
    private @Nullable EqualNode equalNode;

    public SharedLayouts(Path directory) {
        this.directory = directory;
    }

    public Server server(Layout layout) throws IOException {
        return switch (layout) {
            case STANDALONE -> standalone();
            case COORDINATOR -> coordinator();
            case EQUAL_NODE -> equalNode().server();
        };
    }

    /** Returns the standalone node, which embeds text with {@link MockEmbeddings}. */
    public synchronized Server standalone() {
        if (standalone == null) {
            var embeddings = new MockEmbeddings();
            stops.push(embeddings::close);
            standalone =
                    Server.node(
                            directory.resolve("standalone"),
                            "127.0.0.1",
                            FreePorts.find(1).getFirst(),
                            RequestBodies.merge(
                                    PROPERTIES,
                                    Map.of(
                                            "lynse.embeddings.url",
                                            embeddings.url(),
                                            "lynse.embeddings.model",
                                            MockEmbeddings.MODEL)));
            stops.push(standalone::close);
        }
        return standalone;
    }

    private synchronized Server coordinator() throws IOException {
        if (coordinator == null) {
            Path home = Files.createTempDirectory(directory, "cluster");
            var nodes = new ShardNodes(home, EqualNode.GROUPS);
            stops.push(nodes::close);
            coordinator =
                    Server.coordinator(
                            ClusterJson.write(home, nodes.uris()),
                            home.resolve("cache.json"),
                            PROPERTIES);
            stops.push(coordinator::close);
        }
        awaitServing(coordinator);
        return coordinator;
    }

    public synchronized EqualNode equalNode() throws IOException {
        if (equalNode == null) {
            equalNode =
                    EqualNode.seed(
                            Files.createTempDirectory(directory, "equal"), "only", "", PROPERTIES);
            stops.push(equalNode::close);
        }
        awaitServing(equalNode.server());
        return equalNode;
    }

    /** Waits for a request that needs the lease, the metadata and every shard group. */
    private static void awaitServing(Server cluster) {
        await().atMost(Server.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() ->
                        cluster.api().call("/create_database", Map.of("database_name", "ready")));
    }

    @Override
    public synchronized void close() {
        while (!stops.isEmpty()) stops.pop().run();
    }
}
