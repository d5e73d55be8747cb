package io.lynse.tests.processes;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.inprocess.SharedLayouts;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Servers that are shared by all tests in a JVM, because starting one takes seconds. Each starts on
 * first use and stops at the end of the run. To get one, declare a parameter of type {@link
 * SharedLayouts} for servers in this JVM, or of a nested type for real processes. Tests that use
 * the processes must clean up after themselves.
 */
public final class SharedServers implements ParameterResolver {

    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(SharedServers.class);

    /** Lets a server write snapshots and exports into any {@code @TempDir}. */
    public static final Map<String, String> TEMPORARY_SNAPSHOT_ROOT =
            Map.of("LYNSE_SNAPSHOT_ROOT", System.getProperty("java.io.tmpdir"));

    /** The cluster of the guide's quick start. */
    public record SharedCluster(QuickLocalCluster cluster) implements AutoCloseable {
        public Api api() {
            return cluster.coordinator();
        }

        @Override
        public void close() {
            cluster.close();
        }
    }

    /** A standalone server without an API key. */
    public record SharedNode(Node node) implements AutoCloseable {
        public Api api() {
            return node.api();
        }

        @Override
        public void close() {
            node.close();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == SharedCluster.class
                || type == SharedNode.class
                || type == SharedLayouts.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        if (type == SharedLayouts.class) return layouts(context);
        return type == SharedCluster.class
                ? startOnce(
                        context,
                        SharedCluster.class,
                        () -> new SharedCluster(QuickLocalCluster.start(directory("cluster"))))
                : startOnce(context, SharedNode.class, () -> new SharedNode(startNode()));
    }

    /** Returns the servers in this JVM to another extension. */
    public static SharedLayouts layouts(ExtensionContext context) {
        return startOnce(
                context, SharedLayouts.class, () -> new SharedLayouts(directory("layouts")));
    }

    private static Node startNode() throws IOException {
        return Node.shard("single", FreePorts.find(1).getFirst(), directory("node"))
                .withVariables(TEMPORARY_SNAPSHOT_ROOT)
                .start()
                .awaitReady();
    }

    /**
     * Returns a directory that is unique to this JVM. Tests run in several JVMs at once (the POM
     * names them), and none may delete another's data.
     */
    private static Path directory(String name) throws IOException {
        return Repository.freshDirectory(
                "standing-" + name + "-" + System.getProperty("lynse.test.jvm.name", "jvm-1"));
    }

    private static <T> T startOnce(ExtensionContext context, Class<T> type, Starter<T> starter) {
        Supplier<T> start =
                () -> {
                    try {
                        return starter.start();
                    } catch (IOException failure) {
                        throw new UncheckedIOException(failure);
                    }
                };
        return type.cast(
                context.getStore(ExtensionContext.StoreScope.LAUNCHER_SESSION, NAMESPACE)
                        .computeIfAbsent(type, _ -> start.get()));
    }

    @FunctionalInterface
    private interface Starter<T> {
        T start() throws IOException;
    }
}
