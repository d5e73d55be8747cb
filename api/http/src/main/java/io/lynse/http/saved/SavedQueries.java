package io.lynse.http.saved;

import io.lynse.backend.saved.SavedObjects;
import io.lynse.http.auth.Caller;
import io.lynse.http.auth.KeyScope;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.codec.JsonOut;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.error.LogErrorCodes;
import io.lynse.memory.RequestMemory;
import io.lynse.model.capacity.Capacity;
import io.lynse.model.capacity.LimitedResource;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

import java.io.ByteArrayInputStream;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * The saved queries. All are one saved object, so a change checks the uniqueness of a name
 * atomically, and a listing is one read. A query is stored as the JSON object that the API returns.
 */
public final class SavedQueries {

    private static final int QUERIES_MAX = 5_000;
    private static final int BYTES_MAX = 4 << 20;
    private static final String KEY = "queries";
    private static final String ID = "id";
    private static final String NAME = "name";
    private static final String CREATED = "created_at";

    private static final Logger log = LoggerFactory.getLogger(SavedQueries.class);

    private final SavedObjects objects;
    private final boolean auditing;

    SavedQueries(SavedObjects objects, boolean auditing) {
        this.auditing = auditing;
        this.objects = objects;
    }

    public static List<Capacity> capacities(SavedObjects objects, Deadline deadline) {
        byte[] stored = Objects.requireNonNullElse(objects.read(KEY, deadline), new byte[0]);
        return List.of(
                new Capacity(
                        LimitedResource.SAVED_QUERIES,
                        Capacity.CLUSTER,
                        count(stored),
                        QUERIES_MAX),
                new Capacity(
                        LimitedResource.SAVED_QUERY_BYTES,
                        Capacity.CLUSTER,
                        stored.length,
                        BYTES_MAX));
    }

    /** Skips the content of the queries, because no request pays for the memory of a decoding. */
    private static int count(byte[] stored) {
        int count = 0;
        try (JsonParser json = JsonMapper.shared().createParser(stored)) {
            JsonToken token = json.nextToken();
            while (token != null && token != JsonToken.START_ARRAY) token = json.nextToken();
            for (; json.nextToken() == JsonToken.START_OBJECT; count++) json.skipChildren();
        }
        return count;
    }

    /** Returns all queries, sorted by name. */
    List<Map<?, ?>> list(RequestMemory memory, Deadline deadline) {
        return decode(objects.read(KEY, deadline), memory).stream()
                .filter(SavedQueries::isVisible)
                .toList();
    }

    Map<?, ?> get(String id, RequestMemory memory, Deadline deadline) {
        return find(list(memory, deadline), id);
    }

    /** Stores a query with a new id, and returns it. The definition has the name and the text. */
    Map<?, ?> create(Map<String, Object> definition, RequestMemory memory, Deadline deadline) {
        String id = "sq_" + HexFormat.of().toHexDigits(UUID.randomUUID().getLeastSignificantBits());
        String now = now();
        Map<?, ?> created = query(id, definition, now, now);
        change(queries -> add(queries, created), memory, deadline);
        audit("create_saved_query", created);
        return created;
    }

    /** Replaces the definition of a query, and returns the query. */
    Map<?, ?> replace(
            String id, Map<String, Object> definition, RequestMemory memory, Deadline deadline) {
        var replaced = new AtomicReference<Map<?, ?>>(Map.of());
        change(
                queries -> {
                    Map<?, ?> previous = find(queries, id);
                    queries.remove(previous);
                    Map<?, ?> query =
                            query(id, definition, String.valueOf(previous.get(CREATED)), now());
                    add(queries, query);
                    replaced.set(query);
                },
                memory,
                deadline);
        Map<?, ?> query = Objects.requireNonNull(replaced.get());
        audit("replace_saved_query", query);
        return query;
    }

    void delete(String id, RequestMemory memory, Deadline deadline) {
        var deleted = new AtomicReference<Map<?, ?>>(Map.of());
        change(
                queries -> {
                    deleted.set(find(queries, id));
                    queries.remove(deleted.get());
                },
                memory,
                deadline);
        audit("delete_saved_query", Objects.requireNonNull(deleted.get()));
    }

    /** Omits the query text, which can contain personal data. */
    private void audit(String action, Map<?, ?> query) {
        if (!auditing) return;
        Caller.attribute(log.atInfo().addKeyValue("action", action))
                .addKeyValue("id", query.get(ID))
                .addKeyValue("query", name(query))
                .addKeyValue("outcome", "done")
                .log("audit");
    }

    private static boolean isVisible(Map<?, ?> query) {
        return Caller.scope().allows(KeyScope.Kind.QUERY, name(query));
    }

    private void change(Consumer<List<Map<?, ?>>> change, RequestMemory memory, Deadline deadline) {
        objects.update(
                KEY,
                stored -> {
                    try (RequestMemory attempt = memory.sibling()) {
                        List<Map<?, ?>> queries = decode(stored, attempt);
                        change.accept(queries);
                        queries.sort(Comparator.comparing(SavedQueries::name));
                        byte[] encoded = JsonOut.encode(Map.of(KEY, queries));
                        if (queries.size() <= QUERIES_MAX && encoded.length <= BYTES_MAX)
                            return encoded;
                        throw invalid(
                                "the limit is %d saved queries with %d MiB in total; delete some first"
                                        .formatted(QUERIES_MAX, BYTES_MAX >> 20));
                    }
                },
                deadline);
    }

    /** Clients find a query by its name without regard to case. */
    private static void add(List<Map<?, ?>> queries, Map<?, ?> added) {
        Caller.scope().require(KeyScope.Kind.QUERY, name(added));
        for (Map<?, ?> query : queries) {
            if (name(query).equalsIgnoreCase(name(added)))
                throw new HttpRejection(
                        409,
                        LogErrorCodes.ALREADY_EXISTS,
                        "a saved query with the name '" + name(query) + "' already exists");
        }
        queries.add(added);
    }

    private static Map<?, ?> find(List<Map<?, ?>> queries, String id) {
        return queries.stream()
                .filter(query -> id.equals(query.get(ID)) && isVisible(query))
                .findFirst()
                .orElseThrow(() ->
                        new HttpRejection(
                                404,
                                LogErrorCodes.NOT_FOUND,
                                "no saved query has this id; GET /api/v1/queries lists the"
                                        + " ids"));
    }

    private static Map<?, ?> query(
            String id, Map<String, Object> definition, String created, String updated) {
        var query = new LinkedHashMap<String, Object>();
        query.put(ID, id);
        query.putAll(definition);
        query.put(CREATED, created);
        query.put("updated_at", updated);
        return query;
    }

    private static List<Map<?, ?>> decode(byte @Nullable [] stored, RequestMemory memory) {
        var queries = new ArrayList<Map<?, ?>>();
        if (stored == null) return queries;
        Object list =
                JsonObject.read(new ByteArrayInputStream(stored), stored.length, memory).raw(KEY);
        for (Object query : (List<?>) Objects.requireNonNull(list)) queries.add((Map<?, ?>) query);
        return queries;
    }

    private static String name(Map<?, ?> query) {
        return String.valueOf(query.get(NAME));
    }

    private static String now() {
        return Instant.now().truncatedTo(ChronoUnit.MILLIS).toString();
    }

    /** LynxDB rejects an invalid saved query with 422. */
    static HttpRejection invalid(String reason) {
        return new HttpRejection(422, LogErrorCodes.VALIDATION_ERROR, reason);
    }
}
