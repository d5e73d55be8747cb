package io.lynse.tests.console;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.MockEmbeddings;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.inprocess.Server;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/**
 * The standalone node that the browser tests of this JVM share. It has no API key. Each test class
 * must use its own database names and log tags, and must not assume that the node is empty.
 */
final class ConsoleServer {

    private static final MockEmbeddings EMBEDDINGS = new MockEmbeddings();

    private static @Nullable Server shared;

    private ConsoleServer() {}

    /** Returns a client of the node. The node starts on first use and ends with the JVM. */
    static synchronized Api api() {
        if (shared == null) {
            try {
                String name = "console-" + ProcessHandle.current().pid();
                shared =
                        Server.node(
                                Repository.freshDirectory(name),
                                "127.0.0.1",
                                FreePorts.find(1).getFirst(),
                                Map.of(
                                        "lynse.embeddings.url",
                                        EMBEDDINGS.url(),
                                        "lynse.embeddings.model",
                                        MockEmbeddings.MODEL));
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
        return shared.api();
    }
}
