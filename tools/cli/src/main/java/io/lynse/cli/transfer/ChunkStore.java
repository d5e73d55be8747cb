package io.lynse.cli.transfer;

import io.lynse.cli.CommandFailedException;
import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.document.Chunk;
import io.lynse.cli.transfer.RemoteCollection.Schema;
import io.lynse.model.filter.FilterTerm;
import io.lynse.model.filter.Operand;
import io.lynse.model.row.ElementType;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Reads and writes the rows of one folder. Their ids have the form {@code SOURCE:PATH#CHUNK}. */
final class ChunkStore {

    private static final String DEFAULT_TEXT_FIELD = "text";
    private static final Set<String> RESERVED_FIELDS =
            Set.of("id", "source", "path", "heading", "chunk");
    private static final int PAGE_ROWS = 500;

    private final RemoteCollection collection;
    private final Schema schema;
    private final String source;
    private final String textField;
    private final int batchRows;
    private final Map<String, Map<String, Object>> upserts = new LinkedHashMap<>();
    private final List<String> deletes = new ArrayList<>();

    ChunkStore(RemoteCollection collection, Schema schema, String source, int batchRows) {
        this.collection = collection;
        this.schema = schema;
        this.source = source;
        this.textField = textField(schema.embedField());
        this.batchRows = Math.min(batchRows, WriteBatch.EMBEDDED_ROWS_MAX);
    }

    /**
     * Creates the collection. Without a named field, it embeds only if the server has an endpoint.
     */
    static Schema create(
            RemoteCollection collection, ElementType type, @Nullable String embedField) {
        var schema = new Schema(0, type, textField(embedField));
        try {
            collection.create(schema);
        } catch (HttpStatusException failure) {
            boolean embeddingsOff =
                    failure.isBadRequest()
                            && failure.explanation().contains("LYNSE_EMBEDDINGS_URL");
            if (embedField != null || !embeddingsOff) throw failure;
            schema = new Schema(0, type, null);
            collection.create(schema);
        }
        return schema;
    }

    static String checksum(String text) {
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256")
                            .digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest, 0, Long.BYTES);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("the JDK lacks SHA-256", impossible);
        }
    }

    static String checksum(Chunk chunk) {
        return checksum(chunk.heading() + "\n" + chunk.text());
    }

    String name() {
        return collection.name() + " (source " + source + ")";
    }

    /** Returns the checksums of the stored chunks, by path and chunk number. */
    Map<String, Map<Integer, String>> checksums() {
        var files = new TreeMap<String, Map<Integer, String>>();
        FilterTerm ofSource = FilterTerm.anyIn(Operand.of("source"), List.of(Operand.of(source)));
        var request =
                new HashMap<String, Object>(
                        Map.of(
                                "where",
                                ofSource.text(),
                                "include_deleted",
                                false,
                                "limit",
                                PAGE_ROWS));
        while (true) {
            JsonNode page = collection.call("/query", request);
            for (JsonNode row : page.path("result")) {
                String path = row.path("path").asString("");
                int number = row.path("chunk").asInt(0);
                // Another client can use the same field names.
                if (!id(path, number).equals(row.path("id").asString(""))) continue;
                var chunk =
                        new Chunk(
                                row.path("heading").asString(""), row.path(textField).asString(""));
                files.computeIfAbsent(path, _ -> new HashMap<>()).put(number, checksum(chunk));
            }
            if (!page.path("next_cursor").isString()) return files;
            request.put("cursor", page.path("next_cursor").stringValue());
        }
    }

    void upsert(String path, int number, Chunk chunk) {
        upserts.put(
                id(path, number),
                new TreeMap<>(
                        Map.of(
                                "source",
                                source,
                                "path",
                                path,
                                "chunk",
                                number,
                                "heading",
                                chunk.heading(),
                                textField,
                                chunk.text())));
        if (upserts.size() == batchRows) flush();
    }

    void delete(String path, int number) {
        deletes.add(id(path, number));
        if (deletes.size() == batchRows) flush();
    }

    /** Sends the pending changes. Deletions come last, so that a failed write deletes nothing. */
    void flush() {
        if (!upserts.isEmpty()) {
            var request =
                    new HashMap<String, Object>(
                            Map.of("ids", upserts.keySet(), "fields", upserts.values()));
            if (schema.embedField() == null) {
                request.put("vectors", new float[upserts.size()][Math.max(1, schema.dimension())]);
                request.put(
                        "attachments",
                        Collections.nCopies(upserts.size(), Map.of("no_vector", true)));
                collection.call("/replace", request); // /upsert takes no attachments
            } else {
                collection.call("/upsert", request);
            }
            upserts.clear();
        }
        if (!deletes.isEmpty()) collection.call("/delete", Map.of("ids", deletes));
        deletes.clear();
    }

    private String id(String path, int number) {
        return source + ":" + path + "#" + number;
    }

    private static String textField(@Nullable String embedField) {
        if (embedField == null) return DEFAULT_TEXT_FIELD;
        if (!RESERVED_FIELDS.contains(embedField)) return embedField;
        throw new CommandFailedException(
                "a folder import reserves the field %s. Use a collection that embeds another field."
                        .formatted(embedField));
    }
}
