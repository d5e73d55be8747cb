package io.lynse.http.row;

import io.lynse.backend.CatalogOperations;
import io.lynse.backend.WriteOperations;
import io.lynse.embeddings.TextVectors;
import io.lynse.http.auth.Caller;
import io.lynse.http.codec.FieldUpdate;
import io.lynse.http.codec.JsonReader;
import io.lynse.http.meter.RequestActivity;
import io.lynse.http.route.Destructive;
import io.lynse.http.route.Envelope;
import io.lynse.http.route.RequestValues;
import io.lynse.http.route.RouteContext;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.memory.RequestMemory;
import io.lynse.model.change.ChangeStep;
import io.lynse.model.change.FieldChange;
import io.lynse.model.change.Presence;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.row.BatchRules;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;

import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The routes that replace whole rows and update parts of rows. */
@Controller
final class RowChangeController {

    /** The heap bytes of the objects that describe the main vector of one updated row. */
    private static final long MAIN_VECTOR_BYTES = 256;

    private final RouteContext context;
    private final CatalogOperations catalog;
    private final WriteOperations writes;
    private final RequestActivity activity;
    private final TextVectors textVectors;

    RowChangeController(
            RouteContext context,
            CatalogOperations catalog,
            WriteOperations writes,
            RequestActivity activity,
            TextVectors textVectors) {
        this.context = context;
        this.catalog = catalog;
        this.writes = writes;
        this.activity = activity;
        this.textVectors = textVectors;
    }

    @PostMapping("/replace")
    @RoutePolicy(
            access = Access.WRITE,
            traits = {Trait.SCOPED, Trait.COUNTS_AS_WRITE})
    @Destructive(
            members = {
                "database_name",
                "collection_name",
                "ids",
                "vectors",
                "attachments",
                "where",
                "fields",
                "mode"
            },
            conditions = {"where", "mode"})
    Envelope replace(
            JsonReader json,
            @Nullable IdempotencyKey idempotencyKey,
            RequestMemory memory,
            Deadline deadline) {
        var shared = new SharedKeys(json);
        JsonReader.FieldRows fields = null;
        Presence presence = Presence.ANY;
        for (String key; (key = json.nextKey()) != null; ) {
            switch (key) {
                case "fields" -> fields = json.fields();
                case "mode" -> presence = presence(json.textOrNull());
                default -> shared.read(key);
            }
        }
        CollectionName name = catalog.resolve(shared.name());
        Ids ids = shared.checkedIds();
        Vectors vectors = shared.vectors;
        if (vectors == null && textVectors.field(name) == null) throw json.missing("vectors");
        if (fields != null) requireLength("fields", fields.count(), ids);
        if (presence == Presence.ABSENT && shared.where != null) {
            throw RouteContext.invalid(
                    "where",
                    "where applies to existing rows, so it cannot be used with mode 'insert'");
        }
        if (vectors == null) {
            if (fields == null) throw json.missing("fields");
            vectors = textVectors.ofRows(name, fields.block(), ids.size(), memory, deadline);
            if (idempotencyKey != null) idempotencyKey = idempotencyKey.asEmbedded();
        }
        var rows =
                new RowBatch(
                        WriteKind.UPSERT,
                        vectors,
                        ids,
                        fields == null ? FieldBlock.NONE : fields.block());
        var change = new RowChange.Replace(rows, shared.attachments(), presence, shared.where);
        return send(name, change, idempotencyKey, memory, deadline);
    }

    @PostMapping("/update")
    @RoutePolicy(
            access = Access.WRITE,
            traits = {Trait.SCOPED, Trait.COUNTS_AS_WRITE})
    @Destructive(
            members = {
                "database_name",
                "collection_name",
                "ids",
                "vectors",
                "attachments",
                "where",
                "overwrite",
                "unset",
                "set",
                "set_path",
                "changes"
            },
            conditions = "where")
    Envelope update(
            JsonReader json,
            @Nullable IdempotencyKey idempotencyKey,
            RequestMemory memory,
            Deadline deadline) {
        var shared = new SharedKeys(json);
        var update = new FieldUpdate();
        List<FieldUpdate> perRow = null;
        for (String key; (key = json.nextKey()) != null; ) {
            if (key.equals("changes")) {
                perRow = json.isNull() ? null : json.fieldUpdates();
            } else if (!update.read(key, json)) {
                shared.read(key);
            }
        }
        CollectionName name = catalog.resolve(shared.name());
        Ids ids = shared.checkedIds();
        List<FieldChange> fields = update.changes("");
        if (perRow != null) {
            if (!fields.isEmpty()) {
                throw RouteContext.invalid(
                        "changes", "changes cannot be combined with set, unset or overwrite");
            }
            return updateEach(name, shared, perRow, idempotencyKey, memory, deadline);
        }
        Vectors main = shared.vectors;
        if (main == null && !fields.isEmpty() && !shared.removesAllMainVectors()) {
            main = textVectors.ofUpdate(name, fields, ids.size(), memory, deadline);
            if (main != null && idempotencyKey != null)
                idempotencyKey = idempotencyKey.asEmbedded();
        }
        List<VectorChanges> vectors =
                main == null ? shared.attachments() : withMain(main, shared.attachments(), memory);
        if (fields.isEmpty() && vectors.isEmpty()) {
            throw RouteContext.invalid(
                    "set",
                    "an update requires set, unset, overwrite, changes, vectors or attachments");
        }
        var change = new RowChange.Patch(ids, fields, vectors, shared.where);
        return send(name, change, idempotencyKey, memory, deadline);
    }

    /** Gives each row its own field changes. */
    private Envelope updateEach(
            CollectionName name,
            SharedKeys shared,
            List<FieldUpdate> perRow,
            @Nullable IdempotencyKey key,
            RequestMemory memory,
            Deadline deadline) {
        Ids ids = shared.checkedIds();
        requireLength("changes", perRow.size(), ids);
        BatchRules.checkIds(ids);
        var steps = new ArrayList<ChangeStep>();
        for (int row = 0; row < ids.size(); row++) {
            List<FieldChange> fields = perRow.get(row).changes("changes[" + row + "].");
            steps.add(new ChangeStep(ChangeStep.Kind.PATCH, fields, row));
        }
        List<VectorChanges> attachments = shared.attachments();
        var vectors =
                new ArrayList<>(
                        attachments.isEmpty()
                                ? Collections.nCopies(ids.size(), VectorChanges.NONE)
                                : attachments);
        Vectors given = shared.vectors;
        if (given != null) {
            vectors = new ArrayList<>(withMain(given, vectors, memory));
        } else if (embedChangedTexts(name, steps, vectors, memory, deadline) && key != null) {
            key = key.asEmbedded();
        }
        var change = new RowChange.Sequence(ids, steps, vectors, 0, shared.where);
        return send(name, change, key, memory, deadline);
    }

    /** Sets the main vector of each row whose embedded text changes. Returns false if none does. */
    private boolean embedChangedTexts(
            CollectionName name,
            List<ChangeStep> steps,
            List<VectorChanges> vectors,
            RequestMemory memory,
            Deadline deadline) {
        String field = textVectors.field(name);
        if (field == null) return false;
        List<ChangeStep> affected =
                steps.stream()
                        .filter(step -> !vectors.get(step.position()).removeMain())
                        .filter(step ->
                                step.fields().stream()
                                        .anyMatch(each -> TextVectors.affects(each, field)))
                        .toList();
        if (affected.isEmpty()) return false;
        Vectors embedded = textVectors.ofSteps(name, affected, memory, deadline);
        memory.countHeap(affected.size() * MAIN_VECTOR_BYTES);
        for (int i = 0; i < affected.size(); i++) {
            int row = affected.get(i).position();
            vectors.set(row, vectors.get(row).withMain(embedded, i));
        }
        return true;
    }

    private Envelope send(
            CollectionName name,
            RowChange change,
            @Nullable IdempotencyKey key,
            RequestMemory memory,
            Deadline deadline) {
        // The number of matching rows reveals field values.
        if (change.where() != null) Caller.require(Access.READ, "Writing with a filter");
        long changed = writes.change(name, change, key, memory, deadline);
        activity.recordRows(Math.toIntExact(changed));
        return Envelope.of(name).with("changed", changed);
    }

    private static Presence presence(@Nullable String mode) {
        return switch (mode) {
            case null -> Presence.ANY;
            case "upsert" -> Presence.ANY;
            case "insert" -> Presence.ABSENT;
            case "update" -> Presence.PRESENT;
            default ->
                    throw RouteContext.invalid(
                            "mode", "mode must be 'upsert', 'insert' or 'update'");
        };
    }

    private static List<VectorChanges> withMain(
            Vectors main, List<VectorChanges> attachments, RequestMemory memory) {
        memory.countHeap(main.count() * MAIN_VECTOR_BYTES);
        var rows = new ArrayList<VectorChanges>(main.count());
        for (int row = 0; row < main.count(); row++) {
            VectorChanges others =
                    attachments.isEmpty() ? VectorChanges.NONE : attachments.get(row);
            // As in a replacement, no_vector makes the row's element of vectors a placeholder.
            rows.add(others.withMain(main, row));
        }
        return rows;
    }

    private static void requireLength(String field, int length, Ids ids) {
        if (length != ids.size()) {
            throw RouteContext.invalid(field, field + " length must match ids length");
        }
    }

    /** Collects the keys that both routes have. */
    private final class SharedKeys {
        private final JsonReader json;
        private @Nullable String database;
        private @Nullable String collection;
        private @Nullable Ids ids;
        private @Nullable Vectors vectors;
        private @Nullable List<VectorChanges> attachments;
        private @Nullable Condition where;

        SharedKeys(JsonReader json) {
            this.json = json;
        }

        void read(String key) {
            switch (key) {
                case "database_name" -> database = json.text();
                case "collection_name" -> collection = json.text();
                case "ids" -> ids = json.ids();
                case "vectors" ->
                        vectors =
                                json.isNull()
                                        ? null
                                        : json.vectors(
                                                "all vectors in a batch must have the same"
                                                        + " dimension");
                case "attachments" -> attachments = json.isNull() ? null : json.attachments();
                case "where" -> where = RequestValues.condition(json.textOrNull());
                default -> json.skip(); // the reader has rejected unknown keys
            }
        }

        CollectionName name() {
            if (database == null) throw json.missing("database_name");
            if (collection == null) throw json.missing("collection_name");
            return new CollectionName(database, collection);
        }

        /** Returns the ids, and checks that the other lists have one element per id. */
        Ids checkedIds() {
            if (ids == null) throw json.missing("ids");
            context.limits().batch("ids", ids.size());
            if (ids.size() == 0) throw RouteContext.invalid("ids", "ids cannot be empty");
            if (vectors != null) requireLength("vectors", vectors.count(), ids);
            if (attachments != null) requireLength("attachments", attachments.size(), ids);
            return ids;
        }

        boolean removesAllMainVectors() {
            return attachments != null && attachments.stream().allMatch(VectorChanges::removeMain);
        }

        List<VectorChanges> attachments() {
            return attachments == null ? List.of() : attachments;
        }
    }
}
