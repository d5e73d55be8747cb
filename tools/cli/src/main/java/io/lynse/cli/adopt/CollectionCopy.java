package io.lynse.cli.adopt;

import static io.lynse.cli.adopt.CollectionReader.BLOBS;
import static io.lynse.cli.adopt.CollectionReader.ROWS;
import static io.lynse.cli.adopt.CollectionReader.SPARSE_VECTORS;
import static io.lynse.cli.adopt.CollectionReader.namedVectors;

import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.Target;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.collection.CollectionProperties;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Copies the rows, attached vectors and blobs that a collection of the destination lacks. */
final class CollectionCopy {
    private static final String MAIN_VECTOR = "default";
    private static final String NO_VECTOR = "no_vector";
    private static final String NAMED_SPARSE = "named_sparse";
    private static final String PROPERTIES = "properties";

    private final Endpoint destination;
    private final Target collection;
    private final String name;
    private final Adoption.Listener listener;
    private final CollectionReader from;
    private final CollectionReader to;
    private long rowsRead;
    private long rowsCopied;

    /** Creates the collection in the destination, unless it exists. */
    CollectionCopy(
            Endpoint source, Endpoint destination, Target collection, Adoption.Listener listener) {
        this.destination = destination;
        this.collection = collection;
        this.name = collection.database() + "/" + collection.collection();
        this.listener = listener;
        from = new CollectionReader(source, collection);
        Map<String, Object> body = body(Map.of());
        for (String property : List.of("dim", "dtypes", "description")) {
            if (from.config().hasNonNull(property)) body.put(property, from.config().get(property));
        }
        destination.call("/required_collection", body);
        to = new CollectionReader(destination, collection);
    }

    /**
     * Sets the properties that the destination lacks. It runs after the copy, which must find the
     * deleted rows before {@code auto_compact} removes them.
     */
    private void copyProperties() {
        JsonNode existing = to.config().path(PROPERTIES);
        var missing = new LinkedHashMap<String, JsonNode>();
        for (Map.Entry<String, JsonNode> property : from.config().path(PROPERTIES).properties()) {
            // The destination sets its own hold when it first expires rows.
            if (property.getKey().equals(CollectionProperties.EXPIRY_HOLD)) continue;
            if (property.getKey().startsWith(RemovedVectors.PROPERTY_PREFIX)) continue;
            JsonNode other = existing.get(property.getKey());
            if (other == null) {
                missing.put(property.getKey(), property.getValue());
            } else if (!other.equals(property.getValue())) {
                listener.onWarning(
                        name,
                        "the property "
                                + property.getKey()
                                + " has another value in the destination, and was not changed");
            }
        }
        if (missing.isEmpty()) return;
        destination.call(
                "/required_collection",
                body(Map.of("dtypes", to.config().path("dtypes"), PROPERTIES, missing)));
        JsonNode stored = new CollectionReader(destination, collection).config().path(PROPERTIES);
        if (!stored.propertyNames().containsAll(missing.keySet())) {
            listener.onWarning(
                    name,
                    "the destination does not support the properties "
                            + missing.keySet()
                            + ". Upgrade it, and run the same command again");
        }
    }

    void run() {
        JsonNode stats = from.stats();
        long total = stats.path("n_live").asLong();
        Map<String, JsonNode> fields = from.vectorFields();
        copyRemovals();
        createFields(fields);
        try (var present = new HashCounts()) {
            // A row that was deleted in the destination stays deleted, unless it was compacted.
            to.readInventory(true, (kind, id) -> present.add(item(kind, id)));
            if (total > 0) listener.onProgress(name, ROWS, 0, total);
            from.readRows(page -> {
                copyRows(page, present);
                copyAttachments(page, present);
                copyByUpdate(page, present);
                if (total > 0) listener.onProgress(name, ROWS, rowsRead, total);
            });
            from.readBlobKeys(key -> {
                if (!present.take(item(BLOBS, key))) copyBlob(key.stringValue());
            });
        }
        to.vectorFields()
                .forEach((field, chosen) -> {
                    if (fields.containsKey(field)) copyIndex(fields.get(field), chosen);
                });
        copyProperties();
        listener.onCollection(
                name, rowsCopied, rowsRead - rowsCopied, stats.path("n_tombstoned").asLong());
    }

    /** Reads the ids of both sides again, and compares them. */
    List<Comparison> verify() {
        var inSource = new LinkedHashMap<String, Long>();
        var inDestination = new HashMap<String, Long>();
        var missing = new HashMap<String, Long>();
        inSource.put(ROWS, 0L);
        try (var present = new HashCounts()) {
            to.readInventory(
                    true,
                    (kind, id) -> {
                        inDestination.merge(kind, 1L, Long::sum);
                        present.add(item(kind, id));
                    });
            from.readInventory(
                    false,
                    (kind, id) -> {
                        inSource.merge(kind, 1L, Long::sum);
                        if (!present.take(item(kind, id))) missing.merge(kind, 1L, Long::sum);
                    });
        }
        inDestination.keySet().forEach(kind -> inSource.putIfAbsent(kind, 0L));
        var comparisons = new ArrayList<Comparison>();
        inSource.forEach((kind, count) ->
                comparisons.add(
                        new Comparison(
                                name,
                                kind,
                                count,
                                inDestination.getOrDefault(kind, 0L),
                                missing.getOrDefault(kind, 0L),
                                0)));
        return comparisons;
    }

    /** A copy never deletes data, so only a destination without rows gets the removals. */
    private void copyRemovals() {
        RemovedVectors missing = from.removedVectors().minus(to.removedVectors());
        if (missing.isEmpty()) return;
        JsonNode stats = to.stats();
        if (stats.path("n_live").asLong() + stats.path("n_tombstoned").asLong() > 0) {
            listener.onWarning(
                    name,
                    "the destination has rows, so it keeps the removed vectors " + missing.keys());
            return;
        }
        if (missing.hasMain()) removeVector(MAIN_VECTOR, false);
        missing.sparseNames().forEach(sparse -> removeVector(sparse, true));
        for (String field : missing.fields()) {
            // Only a field that exists can be removed.
            if (!to.vectorFields().containsKey(field))
                destination.call(
                        "/create_vector_field", body(Map.of("field_name", field, "dim", 1)));
            removeVector(field, false);
        }
    }

    private void removeVector(String field, boolean sparse) {
        destination.call(
                "/remove_vector_field", body(Map.of("field_name", field, "sparse", sparse)));
    }

    private void createFields(Map<String, JsonNode> fields) {
        Map<String, JsonNode> existing = to.vectorFields();
        fields.forEach((field, definition) -> {
            if (existing.containsKey(field)) return;
            Map<String, Object> body = body(Map.of("field_name", field));
            body.put("dim", definition.path("dimension"));
            body.put("dtypes", definition.path("dtypes"));
            body.put("index_mode", definition.path("index_mode"));
            if (definition.has("multivector")) body.put("multivector", true);
            destination.call("/create_vector_field", body);
        });
    }

    private void copyRows(JsonNode page, HashCounts present) {
        JsonNode triple = page.path("result");
        JsonNode ids = triple.path(1);
        List<Integer> rows =
                IntStream.range(0, ids.size())
                        .filter(row -> !present.take(item(ROWS, ids.get(row))))
                        .boxed()
                        .toList();
        rowsRead += ids.size();
        rowsCopied += rows.size();
        if (rows.isEmpty()) return;
        var body = new HashMap<String, Object>();
        body.put("vectors", rows.stream().map(triple.path(0)::get).toList());
        body.put("ids", rows.stream().map(ids::get).toList());
        body.put("fields", rows.stream().map(triple.path(2)::get).toList());
        List<Boolean> lacking =
                rows.stream()
                        .map(row -> page.path("attachments").path(row).has(NO_VECTOR))
                        .toList();
        if (!lacking.contains(true)) {
            write("/add", body);
            return;
        }
        // The marker is written with the row, so that no search ever finds the placeholder.
        body.put("attachments", lacking.stream().map(each -> Map.of(NO_VECTOR, each)).toList());
        body.put("mode", "insert");
        write("/replace", body);
    }

    /**
     * Copies named sparse vectors and multivectors. An update skips the rows that are deleted in
     * the destination.
     */
    private void copyByUpdate(JsonNode page, HashCounts present) {
        var ids = new ArrayList<JsonNode>();
        var attachments = new ArrayList<Map<String, ?>>();
        for (int row = 0; row < page.path("attachments").size(); row++) {
            JsonNode id = page.path("result").path(1).get(row);
            var missing = new LinkedHashMap<String, JsonNode>();
            for (Map.Entry<String, JsonNode> vector :
                    page.path("attachments").get(row).path(NAMED_SPARSE).properties()) {
                if (!present.take(item(CollectionReader.namedSparseVectors(vector.getKey()), id))) {
                    missing.put(vector.getKey(), vector.getValue());
                }
            }
            var multivectors = new LinkedHashMap<String, JsonNode>();
            for (Map.Entry<String, JsonNode> vector :
                    page.path("attachments").get(row).path("named").properties()) {
                if (isMultivector(vector.getValue())
                        && !present.take(item(namedVectors(vector.getKey()), id))) {
                    multivectors.put(vector.getKey(), vector.getValue());
                }
            }
            if (missing.isEmpty() && multivectors.isEmpty()) continue;
            ids.add(id);
            attachments.add(Map.of(NAMED_SPARSE, missing, "named", multivectors));
        }
        if (!ids.isEmpty()) write("/update", Map.of("ids", ids, "attachments", attachments));
    }

    private static boolean isMultivector(JsonNode vector) {
        return vector.path(0).isArray();
    }

    private void copyAttachments(JsonNode page, HashCounts present) {
        attach(
                page,
                present,
                SPARSE_VECTORS,
                "/add_sparse_vectors",
                Map.of(),
                a -> a.path("sparse"));
        List<String> fields =
                page.path("attachments")
                        .valueStream()
                        .flatMap(attached -> attached.path("named").propertyNames().stream())
                        .distinct()
                        .toList();
        for (String field : fields) {
            attach(
                    page,
                    present,
                    namedVectors(field),
                    "/add_named_vectors",
                    Map.of("field_name", field),
                    attached -> attached.path("named").path(field));
        }
    }

    private void attach(
            JsonNode page,
            HashCounts present,
            String kind,
            String path,
            Map<String, ?> options,
            Function<JsonNode, JsonNode> vectorOf) {
        var ids = new ArrayList<JsonNode>();
        var vectors = new ArrayList<JsonNode>();
        for (int row = 0; row < page.path("attachments").size(); row++) {
            JsonNode id = page.path("result").path(1).get(row);
            JsonNode vector = vectorOf.apply(page.path("attachments").get(row));
            if (vector.isMissingNode() || isMultivector(vector) || present.take(item(kind, id)))
                continue;
            ids.add(id);
            vectors.add(vector);
        }
        if (ids.isEmpty()) return;
        var body = new HashMap<String, Object>(options);
        body.put("ids", ids);
        body.put("vectors", vectors);
        write(path, body);
    }

    private void write(String path, Map<String, ?> body) {
        // After a 504 the data may exist, and a retry would be rejected.
        destination.call(path, body(body), HttpStatusException::isTemporary);
    }

    private void copyBlob(String key) {
        byte[] content = from.readBlob(key);
        String path = "/write_blob?" + to.blobQuery(key);
        destination.retry(() -> destination.client().postBytes(path, content));
    }

    private void copyIndex(JsonNode sourceField, JsonNode destinationField) {
        String field = sourceField.path("name").stringValue();
        boolean isMain = field.equals(MAIN_VECTOR);
        String subject = isMain ? name : name + ", field " + field;
        Index wanted = Index.of(sourceField);
        Index existing = Index.of(destinationField);
        Index chosen = wanted.chooseForDestination(existing, isMain, rowsRead > 0);
        if (!chosen.equals(existing)) {
            Map<String, Object> body =
                    body(Map.of("index_mode", chosen.mode(), "params", chosen.params()));
            if (!isMain) body.put("field_name", field);
            listener.onIndexBuild(subject, chosen.mode());
            destination.call(isMain ? "/build_index" : "/build_vector_field_index", body);
        }
        if (!chosen.equals(wanted)) {
            listener.onWarning(
                    subject,
                    "the index is %s in the source, but %s in the destination"
                            .formatted(wanted, chosen));
        }
    }

    /** The JSON text of an id distinguishes 5 from "5". */
    private static String item(String kind, JsonNode id) {
        return kind + ":" + id;
    }

    private Map<String, Object> body(Map<String, ?> options) {
        Map<String, Object> body = LynseClient.requestBody(collection);
        body.putAll(options);
        return body;
    }
}
