package io.lynse.http.vector;

import io.lynse.backend.CatalogOperations;
import io.lynse.backend.VectorFieldOperations;
import io.lynse.http.codec.JsonReader;
import io.lynse.http.route.Destructive;
import io.lynse.http.route.Envelope;
import io.lynse.http.route.RouteContext;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.row.Ids;
import io.lynse.model.row.Vectors;

import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.List;

/**
 * The routes that attach named and sparse vectors to existing rows. Their bodies can be large, so
 * they are parsed as a stream.
 */
@Controller
final class AttachmentController {

    private final RouteContext context;
    private final CatalogOperations catalog;
    private final VectorFieldOperations fields;

    AttachmentController(
            RouteContext context, CatalogOperations catalog, VectorFieldOperations fields) {
        this.context = context;
        this.catalog = catalog;
        this.fields = fields;
    }

    @PostMapping("/add_named_vectors")
    @RoutePolicy(
            access = Access.WRITE,
            traits = {Trait.SCOPED, Trait.COUNTS_AS_WRITE})
    @Destructive(members = {"database_name", "collection_name", "field_name", "ids", "vectors"})
    Envelope addNamed(
            JsonReader json,
            @Nullable IdempotencyKey idempotencyKey,
            RequestMemory memory,
            Deadline deadline) {
        String database = null;
        String collection = null;
        String field = null;
        Ids ids = null;
        Vectors vectors = null;
        for (String key; (key = json.nextKey()) != null; ) {
            switch (key) {
                case "database_name" -> database = json.text();
                case "collection_name" -> collection = json.text();
                case "field_name" -> field = VectorFieldRules.name(json.text());
                case "ids" -> ids = json.ids();
                case "vectors" ->
                        vectors =
                                json.vectors("all vectors in a batch must have the same dimension");
                default -> json.skip();
            }
        }
        if (database == null) throw json.missing("database_name");
        if (collection == null) throw json.missing("collection_name");
        if (field == null) throw json.missing("field_name");
        if (vectors == null) throw json.missing("vectors");
        if (ids == null) throw json.missing("ids");
        var name = catalog.resolve(new CollectionName(database, collection));
        check(ids, vectors.count());
        if (ids.size() == 0) {
            // An empty request still fails if the field does not exist.
            VectorFieldRules.find(fields.listVectorFields(name), field);
        } else {
            fields.attach(
                    name,
                    new AttachmentBatch.Named(ids, field, vectors),
                    idempotencyKey,
                    memory,
                    deadline);
        }
        return Envelope.of(name).with("field_name", field).with("ids", ids);
    }

    @PostMapping("/add_sparse_vectors")
    @RoutePolicy(
            access = Access.WRITE,
            traits = {Trait.SCOPED, Trait.COUNTS_AS_WRITE})
    @Destructive(members = {"database_name", "collection_name", "ids", "vectors"})
    Envelope addSparse(
            JsonReader json,
            @Nullable IdempotencyKey idempotencyKey,
            RequestMemory memory,
            Deadline deadline) {
        String database = null;
        String collection = null;
        Ids ids = null;
        List<SparseVector> vectors = null;
        for (String key; (key = json.nextKey()) != null; ) {
            switch (key) {
                case "database_name" -> database = json.text();
                case "collection_name" -> collection = json.text();
                case "ids" -> ids = json.ids();
                case "vectors" -> vectors = json.sparseVectors();
                default -> json.skip();
            }
        }
        if (database == null) throw json.missing("database_name");
        if (collection == null) throw json.missing("collection_name");
        if (vectors == null) throw json.missing("vectors");
        if (ids == null) throw json.missing("ids");
        var name = catalog.resolve(new CollectionName(database, collection));
        check(ids, vectors.size());
        if (ids.size() == 0) {
            // An empty request still fails if the collection does not exist.
            catalog.describeCollection(name);
        } else {
            fields.attach(
                    name,
                    new AttachmentBatch.Sparse(ids, vectors),
                    idempotencyKey,
                    memory,
                    deadline);
        }
        return Envelope.of(name).with("ids", ids);
    }

    private void check(Ids ids, int vectors) {
        context.limits().batch("ids", ids.size());
        if (vectors != ids.size())
            throw RouteContext.invalid("vectors", "vectors length must match ids length");
    }
}
