package io.lynse.engine.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.engine.AttachmentChange;
import io.lynse.engine.TestEngine;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.text.TextQuery;
import io.lynse.wire.EntryWire;
import io.lynse.wire.v1.EntryType;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Vector field definitions, and the catalog version that protects attachments from older releases.
 */
class VectorFieldCatalogIT {

    private static final int VERSION_OFFSET = 8;

    @TempDir Path directory;

    private TestEngine engine;
    private CollectionId id;

    @BeforeEach
    void open() {
        engine = new TestEngine(directory);
        id = engine.create("c");
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void repeatedCreationKeepsFieldAndOtherSettingsConflict() {
        VectorField field = field("img", 4, "FLAT-L2");
        define(field, false);
        define(field, false);
        assertRejected(field("img", 5, "FLAT-L2"), false);
        assertRejected(field("img", 5, "FLAT-L2"), true);
        assertRejected(field("img", 4, "FLAT-IP"), false);
        assertThat(engine.engine().vectorFields(id)).containsExactly(field);
    }

    @Test
    void indexAndParametersSurviveOtherChangesAndRestart() {
        define(field("img", 4, "FLAT-L2"), false);
        IndexMode graph = IndexMode.parse("HNSW-COS").orElseThrow();
        VectorField indexed =
                field("img", 4, "FLAT-L2")
                        .withIndex(graph, IndexParameters.of(graph, Map.of("m", 8)));
        define(indexed, true);
        define(field("img", 4, "HNSW-COS"), false);
        engine.bulkAdd(id, new float[] {1});
        engine.setIndex(id, "FLAT-L2", true);
        engine.reopen();
        assertThat(engine.engine().vectorFields(id)).containsExactly(indexed);
    }

    @Test
    void numberOfFieldsIsLimited() {
        for (int i = 0; i < VectorField.FIELDS_MAX; i++)
            define(field("f" + i, 1, "FLAT-IP"), false);
        assertRejected(field("extra", 1, "FLAT-IP"), false);
        define(field("f0", 1, "FLAT-L2"), true);
        assertThat(engine.engine().vectorFields(id)).hasSize(VectorField.FIELDS_MAX);
    }

    @Test
    void catalogVersionRisesWithFirstAttachmentAndStays() throws IOException {
        engine.add(id, Ids.of(1), new float[] {1});
        engine.engine()
                .searchText(
                        id,
                        new TextQuery("a", List.of(), 1, false, null),
                        null,
                        RequestMemory.unbounded(),
                        Deadline.after(Duration.ofHours(1)));
        assertThat(catalogVersion()).isEqualTo(1);
        var attach =
                new AttachmentChange.Sparse(
                        List.of(RowId.of(1)),
                        List.of(SparseVector.of(new long[] {1}, new float[] {1})));
        engine.apply(attach.type(), attach.message(id, TestEngine.requestId()));
        assertThat(catalogVersion()).isEqualTo(3);
        engine.bulkAdd(id, new float[] {2});
        assertThat(catalogVersion()).isEqualTo(3);
    }

    private int catalogVersion() throws IOException {
        engine.reopen();
        return ByteBuffer.wrap(Files.readAllBytes(directory.resolve("catalog")))
                .order(ByteOrder.LITTLE_ENDIAN)
                .getInt(VERSION_OFFSET);
    }

    private void define(VectorField field, boolean replaceIndex) {
        engine.apply(
                EntryType.DEFINE_VECTOR_FIELD,
                EntryWire.defineVectorField(id, field, replaceIndex, TestEngine.requestId()));
    }

    private void assertRejected(VectorField field, boolean replaceIndex) {
        assertThatThrownBy(() -> define(field, replaceIndex))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure ->
                                assertThat(failure.error())
                                        .isInstanceOf(LynseError.InvalidArgument.class));
    }

    private static VectorField field(String name, int dimension, String mode) {
        return new VectorField(
                name,
                dimension,
                ElementType.FLOAT32,
                IndexMode.parse(mode).orElseThrow(),
                IndexParameters.NONE);
    }
}
