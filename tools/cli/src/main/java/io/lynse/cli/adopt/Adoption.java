package io.lynse.cli.adopt;

import io.lynse.cli.client.Target;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Copies the collections and log streams of a standalone node or of a whole cluster into a cluster,
 * and verifies the result. The source is not modified.
 *
 * <p>Only the data that the destination lacks is copied. An interrupted run can therefore be
 * resumed, and newer data is never overwritten. A saved position would not be sufficient, because
 * each shard group commits its part of a batch independently.
 */
public final class Adoption {

    private final Endpoint source;
    private final Endpoint destination;
    private final Listener listener;
    private final Set<String> createdDatabases = new HashSet<>();
    private final Map<Target, CollectionCopy> collections = new LinkedHashMap<>();

    /** Receives the progress of the copy. A subject is the name of a collection or a stream. */
    public interface Listener {

        /**
         * Called after each batch.
         *
         * @param done items that the destination has, including the items of earlier runs
         * @param total items in the source at the start, at least 1
         */
        void onProgress(String subject, String kind, long done, long total);

        /** Called before the destination builds an index. */
        void onIndexBuild(String subject, String indexMode);

        /**
         * Called if the destination refuses events, or does not get the source's index or alias.
         */
        void onWarning(String subject, String message);

        /**
         * Called when a collection is complete.
         *
         * @param copied rows written by this run
         * @param existing rows that already existed in the destination
         * @param deleted rows that were skipped because they have a tombstone in the source
         */
        void onCollection(String subject, long copied, long existing, long deleted);

        /** Called when a stream is complete. */
        void onStream(String subject, long copied, long existing);

        /** Called for each kind of data of each subject, after everything was copied. */
        void onVerified(Comparison comparison);
    }

    /**
     * Prepares the copy.
     *
     * @param source a standalone node, or any coordinator of the source cluster
     * @param destination any coordinator of the destination cluster
     */
    public Adoption(Endpoint source, Endpoint destination, Listener listener) {
        this.source = source;
        this.destination = destination;
        this.listener = listener;
    }

    /**
     * Copies and verifies everything.
     *
     * @throws AdoptionFailedException if a server is too old, a request fails, or the destination
     *     does not have every item of the source once
     */
    public void run() {
        source.requireSupport();
        List<String> databases = databases();
        List<StreamCopy> streams = streams();
        destination.requireSupport();

        createCollections(databases);
        collections.values().forEach(CollectionCopy::run);
        streams.forEach(StreamCopy::run);

        // The lists are read again, so that a collection or a stream that is new is verified too.
        createCollections(databases());
        var comparisons = new ArrayList<Comparison>();
        collections.values().forEach(collection -> comparisons.addAll(collection.verify()));
        for (StreamCopy stream : streams()) comparisons.add(stream.verify());
        comparisons.forEach(listener::onVerified);
        requireAgreement(comparisons);
        if (source.hasRoute("/list_aliases")) databases().forEach(this::copyAliases);
        new SavedObjectCopy(source, destination, listener).run();
    }

    /** Creates the source's databases and collections that this run has not seen yet. */
    private void createCollections(List<String> databases) {
        for (String database : databases) {
            Map<String, Object> body = Map.of("database_name", database);
            if (createdDatabases.add(database)) destination.call("/create_database", body);
            for (JsonNode name : source.call("/show_collections", body).path("collections")) {
                collections.computeIfAbsent(
                        new Target(database, name.stringValue()),
                        target -> new CollectionCopy(source, destination, target, listener));
            }
        }
    }

    /** Runs last, so that an alias never points to an incomplete copy. */
    private void copyAliases(String database) {
        Map<String, Object> body = Map.of("database_name", database);
        JsonNode aliases = source.call("/list_aliases", body).path("aliases");
        if (aliases.isEmpty()) return;
        if (!destination.hasRoute("/change_aliases")) {
            throw new AdoptionFailedException(
                    "the data is complete, but the destination does not support the aliases of the"
                            + " database "
                            + database
                            + ". Upgrade the destination, and run the same command again.");
        }
        JsonNode existing = destination.call("/list_aliases", body).path("aliases");
        for (Map.Entry<String, JsonNode> alias : aliases.properties()) {
            String name = alias.getKey();
            if (!existing.has(name)) {
                var create =
                        Map.of(
                                "action",
                                "create",
                                "alias_name",
                                name,
                                "collection_name",
                                alias.getValue().stringValue());
                destination.call(
                        "/change_aliases",
                        Map.of("database_name", database, "actions", List.of(create)));
            } else if (!existing.path(name).equals(alias.getValue())) {
                listener.onWarning(
                        database + "/" + name,
                        "the alias points to another collection in the destination, and was not"
                                + " changed");
            }
        }
    }

    private List<String> databases() {
        return source.send(source.client()::databases);
    }

    private List<StreamCopy> streams() {
        return source.json(() -> source.client().getBytes("/api/v1/indexes"))
                .requiredAt("/data/indexes")
                .valueStream()
                .map(index -> index.path("name").stringValue())
                .map(stream ->
                        new StreamCopy(
                                source, destination, stream, StreamCopy.WINDOW_EVENTS, listener))
                .toList();
    }

    private static void requireAgreement(List<Comparison> comparisons) {
        if (comparisons.stream().allMatch(Comparison::agrees)) return;
        throw new AdoptionFailedException(
                String.format(
                        Locale.ROOT,
                        "verification failed: the destination lacks %,d items and has %,d"
                            + " duplicates. Keep the source. If items are missing, stop the writes"
                            + " to the source, check the warnings above, and run the same command"
                            + " again.",
                        comparisons.stream().mapToLong(Comparison::missing).sum(),
                        comparisons.stream().mapToLong(Comparison::duplicates).sum()));
    }
}
