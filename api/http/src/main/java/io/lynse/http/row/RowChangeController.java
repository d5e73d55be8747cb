package io.lynse.http.row;

import io.lynse.backend.CatalogOperations;
import io.lynse.backend.WriteOperations;
import io.lynse.embeddings.TextVectors;
import io.lynse.http.auth.Caller;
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
import io.lynse.model.CollectionName;
import io.lynse.model.Condition;
import io.lynse.model.Deadline;
import io.lynse.model.IdempotencyKey;
import io.lynse.model.Ids;
import io.lynse.model.RowBatch;
import io.lynse.model.Vectors;
import io.lynse.model.WriteKind;
import io.lynse.model.change.FieldChange;
import io.lynse.model.change.KeyPath;
import io.lynse.model.change.Presence;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;

import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.ArrayList;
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
                "set_path"
            },
            conditions = "where")
    Envelope update(
            JsonReader json,
            @Nullable IdempotencyKey idempotencyKey,
            RequestMemory memory,
            Deadline deadline) {
        var shared = new SharedKeys(json);
        Fields overwrite = null;
        Fields set = null;
        KeyPath setPath = null;
        List<KeyPath> unset = null;
        for (String key; (key = json.nextKey()) != null; ) {
            switch (key) {
                case "overwrite" -> overwrite = json.isNull() ? null : json.fieldObject();
                case "unset" -> unset = json.isNull() ? null : json.keyPaths();
                case "set" -> set = json.isNull() ? null : json.fieldObject();
                case "set_path" -> setPath = json.isNull() ? null : json.keyPath();
                default -> shared.read(key);
            }
        }
        CollectionName name = catalog.resolve(shared.name());
        Ids ids = shared.checkedIds();
        if (setPath != null && set == null) {
            throw RouteContext.invalid("set_path", "set_path requires set");
        }
        var fields = new ArrayList<FieldChange>();
        if (overwrite != null) fields.add(new FieldChange.Overwrite(overwrite));
        if (unset != null) unset.forEach(path -> fields.add(new FieldChange.Remove(path)));
        if (set != null) {
            fields.add(new FieldChange.Set(setPath == null ? KeyPath.ROOT : setPath, set));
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
                    "set", "an update requires set, unset, overwrite, vectors or attachments");
        }
        var change = new RowChange.Patch(ids, fields, vectors, shared.where);
        return send(name, change, idempotencyKey, memory, deadline);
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
            var vector = new Vectors(1, main.dimension(), main.encoding(), main.rowData(row));
            // As in a replacement, no_vector makes the row's element of vectors a placeholder.
            rows.add(
                    others.removeMain()
                            ? others
                            : new VectorChanges(
                                    vector,
                                    others.set(),
                                    others.remove(),
                                    others.sparse(),
                                    false,
                                    others.setSparse(),
                                    others.removeSparse()));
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
