package io.lynse.tests.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Interprets a package name as {@code root.module.feature.internal}. The root is {@code io.lynse}
 * for production code and another package for the sample violations, so the same rules can run on
 * both.
 */
record Layout(String root) {

    /**
     * The packages that every module may use: the types that both services share, request memory,
     * file permissions, text, network checks and periodic tasks.
     */
    static final Set<String> BASE =
            Set.of("model", "error", "wire", "memory", "compute", "files", "text", "net", "task");

    /**
     * Internal packages that other features may use. Search uses the scan kernels. HNSW graphs are
     * built by a collection's merges, traversed by searches, and reported in the index status. The
     * calls between nodes are split by subject.
     */
    private static final Set<String> SHARED =
            Set.of(
                    "engine.vector.kernels",
                    "engine.vector.codes",
                    "engine.vector.ivf",
                    "engine.vector.quantized",
                    "engine.vector.hnsw",
                    "engine.vector.hnsw.codec",
                    "engine.vector.hnsw.merge",
                    "coordinator.shardclient.control",
                    "coordinator.shardclient.data",
                    "coordinator.shardclient.transport",
                    "shard.grpc.control",
                    "shard.grpc.transport");

    /** Folders that only group features. Each of their subpackages is a feature of its own. */
    private static final Set<String> FEATURE_GROUPS = Set.of("derived", "inverted");

    /**
     * The modules that each module may depend on, in addition to itself and the {@link #BASE}
     * packages.
     */
    private static final Map<String, Set<String>> ALLOWED_DEPENDENCIES =
            Map.ofEntries(
                    Map.entry("model", Set.of()),
                    Map.entry("error", Set.of()),
                    Map.entry("wire", Set.of()),
                    Map.entry("memory", Set.of()),
                    Map.entry("files", Set.of()),
                    Map.entry("metadata", Set.of()),
                    Map.entry("storage", Set.of()),
                    Map.entry("analysis", Set.of()),
                    Map.entry("engine", Set.of("storage", "analysis")),
                    Map.entry("events", Set.of()),
                    Map.entry("query", Set.of("events")),
                    Map.entry("objectstore", Set.of()),
                    Map.entry("snapshots", Set.of("backend")),
                    Map.entry("embeddings", Set.of("config", "backend")),
                    Map.entry(
                            "alerts",
                            Set.of("events", "query", "config", "backend", "maintenance")),
                    Map.entry("ingest", Set.of("events", "backend", "maintenance")),
                    Map.entry("streams", Set.of("objectstore", "storage", "events", "query")),
                    Map.entry("config", Set.of("objectstore")),
                    Map.entry("tls", Set.of("config")),
                    Map.entry("backend", Set.of("objectstore", "events", "query")),
                    Map.entry(
                            "maintenance",
                            Set.of("objectstore", "events", "query", "config", "backend")),
                    Map.entry(
                            "http",
                            Set.of(
                                    "objectstore",
                                    "events",
                                    "query",
                                    "config",
                                    "tls",
                                    "backend",
                                    "maintenance",
                                    "snapshots",
                                    "embeddings",
                                    "alerts",
                                    "ingest")),
                    Map.entry("loki", Set.of("events", "query", "http")),
                    Map.entry(
                            "shippers",
                            Set.of("events", "query", "config", "tls", "ingest", "http")),
                    Map.entry(
                            "shard",
                            Set.of(
                                    "objectstore",
                                    "metadata",
                                    "storage",
                                    "engine",
                                    "events",
                                    "query",
                                    "streams",
                                    "config",
                                    "tls",
                                    "backend",
                                    "maintenance",
                                    "snapshots",
                                    "embeddings",
                                    "alerts",
                                    "http",
                                    "qdrant",
                                    "loki",
                                    "shippers")),
                    Map.entry(
                            "coordinator",
                            Set.of(
                                    "objectstore",
                                    "metadata",
                                    "events",
                                    "query",
                                    "config",
                                    "tls",
                                    "backend",
                                    "maintenance",
                                    "snapshots",
                                    "embeddings",
                                    "alerts",
                                    "http",
                                    "qdrant",
                                    "loki",
                                    "shippers")),
                    Map.entry(
                            "node",
                            Set.of(
                                    "objectstore",
                                    "metadata",
                                    "config",
                                    "tls",
                                    "backend",
                                    "maintenance",
                                    "snapshots",
                                    "embeddings",
                                    "alerts",
                                    "http",
                                    "shard",
                                    "coordinator")),
                    Map.entry(
                            "bench",
                            Set.of(
                                    "objectstore",
                                    "storage",
                                    "engine",
                                    "events",
                                    "query",
                                    "streams",
                                    "config",
                                    "tls",
                                    "backend",
                                    "maintenance",
                                    "snapshots",
                                    "embeddings",
                                    "alerts",
                                    "http",
                                    "shippers",
                                    "shard")),
                    Map.entry(
                            "qdrant",
                            Set.of(
                                    "analysis",
                                    "config",
                                    "tls",
                                    "backend",
                                    "snapshots",
                                    "embeddings",
                                    "http")),
                    Map.entry("cli", Set.of("events")));

    /** Caches the split package names, which the rules read several times per dependency. */
    private static final Map<String, List<String>> PACKAGE_PARTS = new ConcurrentHashMap<>();

    static Set<String> allowedDependencies(String module) {
        return Objects.requireNonNull(ALLOWED_DEPENDENCIES.get(module), module);
    }

    /**
     * Returns {@code engine} for {@code root.engine.log.LogEntry}, or empty for a class outside the
     * root.
     */
    Optional<String> module(JavaClass type) {
        return part(type, 0);
    }

    /**
     * Returns {@code log} for {@code root.engine.log.LogEntry}, or empty for a class in a module's
     * root package.
     */
    Optional<String> feature(JavaClass type) {
        return part(type, featureDepth(type));
    }

    private int featureDepth(JavaClass type) {
        return part(type, 1).filter(FEATURE_GROUPS::contains).isPresent() ? 2 : 1;
    }

    /** Assigns each class of a module to its feature. */
    SliceAssignment featuresOf(String module) {
        return new SliceAssignment() {
            @Override
            public SliceIdentifier getIdentifierOf(JavaClass type) {
                return module(type)
                        .filter(module::equals)
                        .flatMap(_ -> feature(type))
                        .map(SliceIdentifier::of)
                        .orElse(SliceIdentifier.ignore());
            }

            @Override
            public String getDescription() {
                return "the features of " + module;
            }
        };
    }

    /**
     * Returns whether a class is private to its feature, such as {@code
     * root.shard.metadata.raft.Transport}.
     */
    boolean isInternal(JavaClass type) {
        return part(type, featureDepth(type) + 1).isPresent()
                && !inBase(type)
                && SHARED.stream()
                        .noneMatch(path -> type.getPackageName().equals(root + "." + path));
    }

    boolean inBase(JavaClass type) {
        return module(type).filter(BASE::contains).isPresent();
    }

    /**
     * Returns the ArchUnit pattern for a package and its subpackages.
     *
     * @param path a package name relative to the root, such as {@code engine.log}
     */
    String packagesUnder(String path) {
        return root + "." + path + "..";
    }

    private Optional<String> part(JavaClass type, int index) {
        if (!type.getPackageName().startsWith(root + ".")) return Optional.empty();
        List<String> parts =
                PACKAGE_PARTS.computeIfAbsent(
                        type.getPackageName().substring(root.length() + 1),
                        path -> List.of(path.split("\\.")));
        return index < parts.size() ? Optional.of(parts.get(index)) : Optional.empty();
    }
}
