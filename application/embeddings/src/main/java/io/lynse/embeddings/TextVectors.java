package io.lynse.embeddings;

import static io.lynse.model.collection.CollectionProperties.EMBEDDING_MODEL;
import static io.lynse.model.collection.CollectionProperties.EMBED_FIELD;

import io.lynse.backend.CatalogOperations;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.change.ChangeStep;
import io.lynse.model.change.FieldChange;
import io.lynse.model.change.KeyPath;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.FieldPicker;
import io.lynse.model.field.Fields;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Vectors;
import io.lynse.model.text.Embedder;
import io.lynse.model.text.Embedder.Purpose;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;

/** Computes the main vectors of requests that have text instead, before they are routed. */
public final class TextVectors {

    private static final int TEXT_CHARS_MAX = 32_768;

    /** The number of vectors that are computed before their memory is reserved. */
    private static final int SLICE_TEXTS = 256;

    private final Embedder embedder;
    private final CatalogOperations catalog;

    public TextVectors(Embedder embedder, CatalogOperations catalog) {
        this.embedder = embedder;
        this.catalog = catalog;
    }

    public Embedder embedder() {
        return embedder;
    }

    /** Returns the collection's {@code embed_field}, or null if it has none or does not exist. */
    public @Nullable String field(CollectionName name) {
        String field = knownField(name);
        if (field != null || embedder.equals(Embedder.OFF)) return field;
        catalog.refresh(); // another coordinator may just have set the option
        return knownField(name);
    }

    private @Nullable String knownField(CollectionName name) {
        try {
            return catalog.properties(name).get(EMBED_FIELD);
        } catch (LynseException failed) {
            if (failed.error() instanceof LynseError.NotFound) return null;
            throw failed;
        }
    }

    /** Embeds the {@code embed_field} of each row. */
    public Vectors ofRows(
            CollectionName name,
            FieldBlock rows,
            int count,
            RequestMemory memory,
            Deadline deadline) {
        String field = requiredField(name);
        var picker = new FieldPicker(List.of(field));
        IntFunction<String> subjects = row -> "fields[" + row + "]." + field;
        var texts = new ArrayList<String>();
        for (int row = 0; row < count; row++) {
            Fields fields = rows.get(row);
            String text =
                    checkedText(
                            subjects.apply(row),
                            fields == null ? null : picker.pick(fields.encoded(), 0)[0]);
            memory.countHeap((long) Character.BYTES * text.length());
            texts.add(text);
        }
        return ofCollection(name, texts, subjects, Purpose.DOCUMENT, memory, deadline);
    }

    /** Embeds the query of a search in the given named field, or in the main vector if null. */
    public float[] ofQuery(
            CollectionName name,
            @Nullable String vectorField,
            String text,
            RequestMemory memory,
            Deadline deadline) {
        if (vectorField != null)
            throw invalid("vector_field", "a search in a named vector field requires a vector");
        return ofQueries(name, List.of(text), memory, deadline).row(0);
    }

    public Vectors ofQueries(
            CollectionName name, List<String> texts, RequestMemory memory, Deadline deadline) {
        requiredField(name);
        texts.forEach(text -> checkedText("query_text", text));
        IntFunction<String> subjects =
                index -> texts.size() == 1 ? "query_text" : "query_texts[" + index + "]";
        return ofCollection(name, texts, subjects, Purpose.QUERY, memory, deadline);
    }

    /** Returns the new vectors of updated rows, or null if the update keeps their text. */
    public @Nullable Vectors ofUpdate(
            CollectionName name,
            List<FieldChange> changes,
            int count,
            RequestMemory memory,
            Deadline deadline) {
        String field = field(name);
        if (field == null || changes.stream().noneMatch(change -> affects(change, field)))
            return null;
        Fields after = Fields.trusted(FieldChange.apply(changes, Fields.EMPTY.encoded()));
        String subject = "the updated field " + field;
        String text = checkedText(subject, after.toMap().get(field));
        return ofCollection(
                name,
                Collections.nCopies(count, text),
                _ -> subject,
                Purpose.DOCUMENT,
                memory,
                deadline);
    }

    /** Embeds the new text of each step. Every step must {@linkplain #affects affect} the text. */
    public Vectors ofSteps(
            CollectionName name, List<ChangeStep> steps, RequestMemory memory, Deadline deadline) {
        String field = requiredField(name);
        IntFunction<String> subjects =
                i -> "the field " + field + " of changes[" + steps.get(i).position() + "]";
        var texts = new ArrayList<String>();
        for (int i = 0; i < steps.size(); i++) {
            byte[] after = FieldChange.apply(steps.get(i).fields(), Fields.EMPTY.encoded());
            texts.add(checkedText(subjects.apply(i), Fields.trusted(after).toMap().get(field)));
        }
        return ofCollection(name, texts, subjects, Purpose.DOCUMENT, memory, deadline);
    }

    /** Returns whether a change can alter a top-level string field. */
    public static boolean affects(FieldChange change, String field) {
        return switch (change) {
            case FieldChange.Overwrite _ -> true;
            case FieldChange.Remove(KeyPath path) -> path.equals(KeyPath.of(field));
            case FieldChange.Set(KeyPath at, Fields values) ->
                    at.isRoot()
                            ? values.toMap().containsKey(field)
                            : at.segments().getFirst().equals(new KeyPath.Key(field));
        };
    }

    private String requiredField(CollectionName name) {
        String field = field(name);
        if (field != null) return field;
        catalog.describeCollection(name); // reports a missing collection
        throw invalid(
                EMBED_FIELD,
                "collection "
                        + name
                        + " has no embed_field. Send a vector, or set the option with"
                        + " /required_collection.");
    }

    private Vectors ofCollection(
            CollectionName name,
            List<String> texts,
            IntFunction<String> subjects,
            Purpose purpose,
            RequestMemory memory,
            Deadline deadline) {
        EmbeddingOptions.requireModel(
                catalog.properties(name).get(EMBEDDING_MODEL), embedder.model());
        return embed(
                texts,
                subjects,
                purpose,
                catalog.describeCollection(name).dimension(),
                memory,
                deadline);
    }

    /**
     * Embeds texts into the request's memory. The caller must check the model.
     *
     * @param subjects returns the place of a text in the request, for an error
     * @param requiredDimension the dimension of the vectors, or 0 for any
     */
    public Vectors embed(
            List<String> texts,
            IntFunction<String> subjects,
            Purpose purpose,
            int requiredDimension,
            RequestMemory memory,
            Deadline deadline) {
        int dimension = requiredDimension;
        ByteBuffer data = ByteBuffer.allocate(0);
        for (int from = 0; from < texts.size(); from += SLICE_TEXTS) {
            List<String> slice = texts.subList(from, Math.min(texts.size(), from + SLICE_TEXTS));
            List<float[]> vectors;
            try {
                vectors = embedder.embed(slice, purpose, dimension, deadline);
            } catch (LynseException failed) {
                if (!(failed.getCause() instanceof RefusedTextException refused)) throw failed;
                throw refused.toError(subjects.apply(from + refused.index()));
            }
            if (from == 0) {
                dimension = vectors.getFirst().length;
                data =
                        memory.allocate((long) texts.size() * dimension * Float.BYTES)
                                .order(ByteOrder.LITTLE_ENDIAN);
            }
            for (float[] vector : vectors) {
                for (float element : vector) data.putFloat(element);
            }
        }
        return new Vectors(texts.size(), dimension, ElementType.FLOAT32, data.flip());
    }

    /**
     * Returns the value if it can be embedded. Otherwise throws InvalidArgument for the subject.
     */
    public static String checkedText(String subject, @Nullable Object value) {
        String problem;
        if (!(value instanceof String text)) {
            problem = value == null ? "is missing" : "is not a string";
        } else if (text.isBlank()) {
            problem = "is blank";
        } else if (text.length() > TEXT_CHARS_MAX) {
            problem = "has more than " + TEXT_CHARS_MAX + " characters. Split it into chunks.";
        } else if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            problem = "is not valid Unicode";
        } else {
            return text;
        }
        throw invalid(subject, "cannot embed " + subject + ": the value " + problem);
    }

    static LynseException invalid(String field, String reason) {
        return new LynseException(LynseError.invalid(field, reason));
    }
}
