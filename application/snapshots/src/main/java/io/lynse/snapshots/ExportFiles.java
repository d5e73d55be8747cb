package io.lynse.snapshots;

import io.lynse.error.IoErrors;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.collection.CollectionOptions;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.field.FieldFormatException;
import io.lynse.model.field.Fields;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * An export in LynseDB's format: a manifest, a matrix of little-endian vectors, and one JSON line
 * per row with its id and fields. It has live rows only, and no checksums.
 */
final class ExportFiles implements CollectionSource {
    static final String MANIFEST = "export_manifest.json";
    private static final String TYPE = "lynsedb-collection-export";
    private static final String FORMAT = "lynsedb-collection-jsonl-binary-export";
    private static final String BYTE_ORDER = "little-endian";

    /** LynseDB uses this name for float16 too. */
    private static final String VECTORS = "vectors.f32";

    private static final String METADATA = "metadata.jsonl";

    /** LynseDB requires this storage setting, and this is its default. Lynse ignores it. */
    private static final int CHUNK_SIZE = 100_000;

    private final SnapshotLocation source;
    private final CollectionDefinition definition;
    private final long count;
    private final String vectorsFile;
    private final String metadataFile;

    private interface NumberedRowConsumer {
        void accept(PortableRow row, long line);
    }

    /** Reads the manifest. */
    ExportFiles(SnapshotLocation source) {
        ManifestObject manifest = ManifestObject.read(source, MANIFEST);
        manifest.requireText("export_type", TYPE);
        manifest.requireText("export_format", FORMAT);
        manifest.requireText("byte_order", BYTE_ORDER);
        long _ = manifest.integer("export_version", 1, 2);
        this.source = source;
        this.count = manifest.integer("count", 0, 1L << 40);
        int dimension =
                (int)
                        manifest.integer(
                                "dimension", count == 0 ? 0 : 1, CollectionSpec.DIMENSION_MAX);
        var spec = new CollectionSpec(dimension, manifest.elementType("vector_dtype"), null);
        this.definition =
                new CollectionDefinition(
                        spec, null, IndexParameters.NONE, List.of(), manifest.properties());
        this.vectorsFile = manifest.text("vectors_file");
        this.metadataFile = manifest.text("metadata_file");
    }

    static void write(
            LiveCollection collection, StagedDirectory directory, Function<Object, byte[]> json)
            throws IOException {
        var properties = new TreeMap<>(collection.definition().properties().values());
        properties.remove(CollectionProperties.EXPIRY_HOLD); // an export has no deleted rows
        properties.keySet().removeIf(key -> key.startsWith(RemovedVectors.PROPERTY_PREFIX));
        if (!properties.keySet().stream().allMatch(CollectionOptions::isExported)) {
            throw SnapshotRoot.invalid(
                    "collection_name",
                    "collection "
                            + collection.name()
                            + " has properties that can depend on its index and vector fields,"
                            + " which an export does not contain. Use /snapshot_collection.");
        }
        long count;
        try (OutputStream vectors = directory.create(VECTORS);
                OutputStream metadata = directory.create(METADATA)) {
            var internalIds = new AtomicLong();
            count =
                    collection.readLiveRows(row -> {
                        requireExportable(row);
                        vectors.write(row.vector());
                        metadata.write(json.apply(metadataOf(internalIds.getAndIncrement(), row)));
                        metadata.write('\n');
                    });
        }
        collection.requireUnchanged();
        CollectionSpec spec = collection.spec();
        var manifest = new LinkedHashMap<String, Object>();
        manifest.put("export_type", TYPE);
        manifest.put("collection_name", collection.name().collection());
        manifest.put("export_format", FORMAT);
        manifest.put("export_version", spec.elementType() == ElementType.FLOAT16 ? 2 : 1);
        manifest.put("dimension", spec.dimension());
        manifest.put("chunk_size", CHUNK_SIZE);
        manifest.put("count", count);
        manifest.put("vector_dtype", spec.elementType().text());
        manifest.put("byte_order", BYTE_ORDER);
        manifest.put("vectors_file", VECTORS);
        manifest.put("metadata_file", METADATA);
        if (!properties.isEmpty()) manifest.put("properties", properties);
        ManifestObject.write(directory.file(MANIFEST), manifest);
    }

    private static void requireExportable(PortableRow row) {
        if (!row.attachments().needsRowChange()) return;
        throw SnapshotRoot.invalid(
                "collection_name",
                "row %s has %s, which an export cannot represent. Use /snapshot_collection."
                        .formatted(
                                row.id(),
                                row.attachments().lacksMain()
                                        ? "no main vector"
                                        : row.attachments().multivectors().isEmpty()
                                                ? "named sparse vectors"
                                                : "a multivector"));
    }

    private static Map<String, Object> metadataOf(long internalId, PortableRow row) {
        var line = new LinkedHashMap<String, Object>();
        line.put("id", internalId);
        line.put("external_id", row.id());
        line.put("field", Objects.requireNonNullElse(row.fields(), Fields.EMPTY));
        return line;
    }

    @Override
    public CollectionDefinition definition() {
        return definition;
    }

    @Override
    public long rowCount() {
        return count;
    }

    @Override
    public void verify(BackendCalls calls) {
        requireVectorsSize();
        try (RequestMemory memory = calls.memories().get()) {
            var seen = new IdHashSet(count, memory);
            read((row, line) -> {
                if (!seen.add(row.id())) requireFirstUse(row.id(), line);
            });
        }
    }

    private void requireVectorsSize() {
        long expected = count * definition.vectorBytes();
        try {
            long size = Files.size(source.file(vectorsFile));
            if (size == expected) return;
            throw source.unusable(
                    vectorsFile,
                    "the file has %d bytes, but the count, dimension and vector_dtype in %s require %d"
                            .formatted(size, MANIFEST, expected));
        } catch (IOException failed) {
            throw source.unusable(vectorsFile, IoErrors.describe(failed));
        }
    }

    /** Distinguishes a duplicate id from a hash collision by reading the file again. */
    private void requireFirstUse(RowId id, long line) {
        read((row, earlier) -> {
            if (earlier < line && row.id().equals(id)) {
                throw source.unusable(
                        metadataFile + " line " + line,
                        "duplicate id " + id + ", first used on line " + earlier);
            }
        });
    }

    @Override
    public void readRows(Consumer<PortableRow> consumer) {
        read((row, _) -> consumer.accept(row));
    }

    @Override
    public void readBlobs(BiConsumer<String, byte[]> consumer) {
        // An export has no blobs.
    }

    private void read(NumberedRowConsumer consumer) {
        try (var lines = new JsonLines(source, metadataFile);
                var vectors =
                        new BufferedInputStream(
                                Files.newInputStream(source.file(vectorsFile)), 1 << 16)) {
            long rows = 0;
            for (ManifestObject line = lines.next(); line != null; line = lines.next()) {
                if (++rows > count) {
                    throw line.invalid("more rows than the count of " + count + " in " + MANIFEST);
                }
                byte[] vector = vectors.readNBytes(definition.vectorBytes());
                if (vector.length < definition.vectorBytes()) {
                    throw source.unusable(vectorsFile, "the file is truncated");
                }
                var row =
                        new PortableRow(id(line), vector, fields(line), false, RowAttachments.NONE);
                if (!row.isFinite(definition.spec())) {
                    throw line.invalid(
                            "the vector of this row in " + vectorsFile + " is not finite");
                }
                consumer.accept(row, lines.lineNumber());
            }
            if (rows < count) {
                throw source.unusable(
                        metadataFile,
                        "the file ends after %d rows, but the count in %s is %d"
                                .formatted(rows, MANIFEST, count));
            }
        } catch (IOException failed) {
            throw source.unusable(metadataFile + " or " + vectorsFile, IoErrors.describe(failed));
        }
    }

    /** A row without a public id is known by its internal id, as in LynseDB. */
    private static RowId id(ManifestObject line) {
        String key =
                line.get("external_id") == null && line.get("id") != null ? "id" : "external_id";
        return switch (line.get(key)) {
            case Integer number when number >= 0 -> RowId.of(number);
            case Long number when number >= 0 -> RowId.of(number);
            case String text
                    when !text.isEmpty() && RowId.isUnicode(text) && RowId.of(text).isStorable() ->
                    RowId.of(text);
            case null, default ->
                    throw line.invalid(
                            "%s must be an integer from 0 to 2^63 - 1, or a string of 1 to %d bytes"
                                    .formatted(key, RowId.TEXT_BYTES_MAX));
        };
    }

    private static @Nullable Fields fields(ManifestObject line) {
        if (line.get("field") == null) return null;
        try {
            // The check applies the depth limit of a write.
            return Fields.checked(Fields.of(line.object("field").values()).encoded());
        } catch (FieldFormatException invalid) {
            throw line.invalid("field: " + invalid.getMessage());
        }
    }
}
