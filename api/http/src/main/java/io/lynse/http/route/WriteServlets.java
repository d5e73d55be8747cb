package io.lynse.http.route;

import io.lynse.backend.CatalogOperations;
import io.lynse.backend.WriteOperations;
import io.lynse.embeddings.TextVectors;
import io.lynse.http.codec.BinaryRequest;
import io.lynse.http.codec.JsonReader;
import io.lynse.http.codec.QueryParameters;
import io.lynse.http.codec.StrictRequest;
import io.lynse.http.limit.BodyFilter;
import io.lynse.http.meter.RequestActivity;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.IdempotencyHeader;
import io.lynse.http.routetable.Route;
import io.lynse.http.routetable.ServletRoutes;
import io.lynse.http.routetable.Trait;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/** The fast-path routes that write rows, in JSON and binary form. */
final class WriteServlets {

    /** An upsert overwrites rows, so it must not ignore a condition such as {@code where}. */
    private static final StrictRequest JSON_UPSERT =
            StrictRequest.ofMembers("database_name", "collection_name", "ids", "vectors", "fields");

    private static final StrictRequest BINARY_UPSERT =
            StrictRequest.ofParameters(
                    "database_name",
                    "collection_name",
                    "dim",
                    "n_vectors",
                    "return_ids",
                    "vector_encoding",
                    "ids_encoding",
                    "ids_start");

    private final CatalogOperations catalog;
    private final WriteOperations writes;
    private final RequestActivity activity;
    private final TextVectors textVectors;

    WriteServlets(
            CatalogOperations catalog,
            WriteOperations writes,
            RequestActivity activity,
            TextVectors textVectors) {
        this.catalog = catalog;
        this.writes = writes;
        this.activity = activity;
        this.textVectors = textVectors;
    }

    void addTo(ServletRoutes routes, RouteContext routeContext) {
        routes.add(
                Route.post("/add", Access.WRITE, Trait.SCOPED, Trait.COUNTS_AS_WRITE),
                new Json(routeContext, WriteKind.ADD));
        routes.add(
                Route.post("/upsert", Access.WRITE, Trait.SCOPED, Trait.COUNTS_AS_WRITE),
                new Json(routeContext, WriteKind.UPSERT));
        routes.add(
                Route.post(
                        "/add_records_binary",
                        Access.WRITE,
                        Trait.SCOPED,
                        Trait.COUNTS_AS_WRITE,
                        Trait.BINARY_BODY),
                new Records(routeContext, WriteKind.ADD, true));
        routes.add(
                Route.post(
                        "/upsert_records_binary",
                        Access.WRITE,
                        Trait.SCOPED,
                        Trait.COUNTS_AS_WRITE,
                        Trait.BINARY_BODY),
                new Records(routeContext, WriteKind.UPSERT, true));
        routes.add(
                Route.post(
                        "/add_binary_ids",
                        Access.WRITE,
                        Trait.SCOPED,
                        Trait.COUNTS_AS_WRITE,
                        Trait.BINARY_BODY),
                new Records(routeContext, WriteKind.ADD, false));
        routes.add(
                Route.post(
                        "/upsert_binary",
                        Access.WRITE,
                        Trait.SCOPED,
                        Trait.COUNTS_AS_WRITE,
                        Trait.BINARY_BODY),
                new Records(routeContext, WriteKind.UPSERT, false));
        routes.add(
                Route.post(
                        "/bulk_add_binary",
                        Access.WRITE,
                        Trait.SCOPED,
                        Trait.COUNTS_AS_WRITE,
                        Trait.BINARY_BODY),
                new Bulk(routeContext));
    }

    private final class Json extends FastPathServlet {
        private final WriteKind kind;

        Json(RouteContext routeContext, WriteKind kind) {
            super(routeContext);
            this.kind = kind;
        }

        @Override
        void handle(HttpServletRequest request, HttpServletResponse response, Deadline deadline)
                throws IOException {
            JsonReader json = json(request);
            if (kind == WriteKind.UPSERT) {
                JSON_UPSERT.checkQuery(request.getQueryString());
                json.checking(JSON_UPSERT);
            }
            String database = null;
            String collection = null;
            Ids ids = null;
            Vectors vectors = null;
            JsonReader.FieldRows fields = null;
            for (String key; (key = json.nextKey()) != null; ) {
                switch (key) {
                    case "database_name" -> database = json.text();
                    case "collection_name" -> collection = json.text();
                    case "ids" -> ids = json.ids();
                    case "vectors" ->
                            vectors =
                                    json.vectors(
                                            "all vectors in a batch must have the same dimension");
                    case "fields" -> fields = json.fields();
                    default -> json.skip();
                }
            }
            if (database == null) throw json.missing("database_name");
            if (collection == null) throw json.missing("collection_name");
            if (ids == null) throw json.missing("ids");

            var name = catalog.resolve(new CollectionName(database, collection));
            if (vectors == null && textVectors.field(name) == null) throw json.missing("vectors");
            routeContext().limits().batch("ids", ids.size());
            if (ids.size() == 0) throw RouteContext.invalid("ids", "ids cannot be empty");
            IdempotencyKey key = IdempotencyHeader.key(request, response);
            if (vectors == null) {
                if (fields == null) throw json.missing("fields");
                if (fields.count() != ids.size()) {
                    throw RouteContext.invalid("fields", "fields length must match ids length");
                }
                vectors =
                        textVectors.ofRows(
                                name,
                                fields.block(),
                                ids.size(),
                                BodyFilter.memory(request),
                                deadline);
                if (key != null) key = key.asEmbedded();
            }
            if (vectors.count() == 0) {
                throw RouteContext.invalid("vectors", "vectors cannot be empty");
            }
            if (ids.size() != vectors.count()) {
                throw RouteContext.invalid("ids", "ids length must match vectors length");
            }
            if (fields != null && fields.count() != vectors.count()) {
                throw RouteContext.invalid("fields", "fields length must match vectors length");
            }
            Ids written =
                    write(
                            name,
                            kind,
                            vectors,
                            ids,
                            fields == null ? FieldBlock.NONE : fields.block(),
                            key,
                            request,
                            deadline);
            Envelope.of(name).with("ids", written).send(response, 64 + 12 * written.size());
        }
    }

    private final class Records extends FastPathServlet {
        private final WriteKind kind;
        private final boolean alwaysIds;

        /**
         * Creates the servlet.
         *
         * @param alwaysIds whether the route always returns ids and ignores {@code return_ids}
         */
        Records(RouteContext routeContext, WriteKind kind, boolean alwaysIds) {
            super(routeContext);
            this.kind = kind;
            this.alwaysIds = alwaysIds;
        }

        @Override
        void handle(HttpServletRequest request, HttpServletResponse response, Deadline deadline)
                throws IOException {
            if (kind == WriteKind.UPSERT) BINARY_UPSERT.checkQuery(request.getQueryString());
            QueryParameters parameters = query(request);
            CollectionName name = catalog.resolve(parameters.collection());
            int dimension = parameters.nonNegativeInt("dim");
            int count =
                    routeContext()
                            .limits()
                            .batch("n_vectors", parameters.nonNegativeInt("n_vectors"));
            boolean returnIds = alwaysIds || parameters.flag("return_ids", true);
            ElementType encoding = BinaryRequest.encoding(parameters);
            BinaryRequest.Items items =
                    BinaryRequest.items(binary(request), count, dimension, encoding, parameters);
            if (count == 0) throw RouteContext.invalid("ids", "ids cannot be empty");
            Ids written =
                    write(
                            name,
                            kind,
                            items.vectors(),
                            items.ids(),
                            items.fields(),
                            IdempotencyHeader.key(request, response),
                            request,
                            deadline);
            sendIds(response, name, written, returnIds);
        }
    }

    private final class Bulk extends FastPathServlet {
        Bulk(RouteContext routeContext) {
            super(routeContext);
        }

        @Override
        void handle(HttpServletRequest request, HttpServletResponse response, Deadline deadline)
                throws IOException {
            QueryParameters parameters = query(request);
            CollectionName name = catalog.resolve(parameters.collection());
            int dimension = parameters.nonNegativeInt("dim");
            int count =
                    routeContext()
                            .limits()
                            .batch("n_vectors", parameters.nonNegativeInt("n_vectors"));
            boolean returnIds = parameters.flag("return_ids", false);
            Vectors vectors =
                    BinaryRequest.vectors(
                            binary(request),
                            "n_vectors",
                            count,
                            dimension,
                            BinaryRequest.encoding(parameters));
            Ids written;
            if (count == 0) {
                // An empty request still fails if the collection does not exist.
                catalog.describeCollection(name);
                written = Ids.NONE;
            } else {
                requireComponents(vectors);
                written =
                        writeBatch(
                                name,
                                new RowBatch(WriteKind.ADD, vectors, null, FieldBlock.NONE),
                                IdempotencyHeader.key(request, response),
                                request,
                                deadline);
            }
            // A LynseDB node always sends the count, and a LynseDB coordinator can send the ids.
            Envelope envelope = Envelope.of(name).with("n_vectors", written.size());
            if (returnIds) envelope.with("ids", written);
            envelope.send(response, 128 + (returnIds ? 12 * written.size() : 0));
        }
    }

    private Ids write(
            CollectionName name,
            WriteKind kind,
            Vectors vectors,
            Ids ids,
            FieldBlock fields,
            @Nullable IdempotencyKey key,
            HttpServletRequest request,
            Deadline deadline) {
        requireComponents(vectors);
        RowId duplicate = DuplicateIds.find(ids);
        if (duplicate != null) {
            String prefix = kind == WriteKind.ADD ? "duplicate external id " : "duplicate id ";
            throw RouteContext.invalid(
                    "ids",
                    "Invalid argument: " + prefix + duplicate + " within the same insert batch");
        }
        return writeBatch(name, new RowBatch(kind, vectors, ids, fields), key, request, deadline);
    }

    private Ids writeBatch(
            CollectionName name,
            RowBatch batch,
            @Nullable IdempotencyKey key,
            HttpServletRequest request,
            Deadline deadline) {
        Ids written = writes.write(name, batch, key, BodyFilter.memory(request), deadline);
        activity.recordRows(written.size());
        return written;
    }

    private static void requireComponents(Vectors vectors) {
        if (vectors.dimension() == 0) {
            throw RouteContext.invalid(
                    "vectors", "Invalid argument: vectors must have at least one component");
        }
    }

    private static void sendIds(
            HttpServletResponse response, CollectionName name, Ids written, boolean returnIds)
            throws IOException {
        Envelope envelope = Envelope.of(name);
        if (returnIds) {
            envelope.with("ids", written);
        } else {
            envelope.with("n_vectors", written.size());
        }
        envelope.send(response, 128 + (returnIds ? 12 * written.size() : 0));
    }
}
