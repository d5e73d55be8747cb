package io.lynse.http.route;

import io.lynse.http.codec.JsonOut;
import io.lynse.model.collection.CollectionName;

import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.TreeMap;

/**
 * A success response: {@code {"status":"success","params":{...}}}. The params are in alphabetical
 * order, as a LynseDB node sends them.
 */
public final class Envelope {

    private final TreeMap<String, @Nullable Object> params = new TreeMap<>();

    private Envelope() {}

    public static Envelope of() {
        return new Envelope();
    }

    public static Envelope ofDatabase(String database) {
        return of().with("database_name", database);
    }

    /** Returns a response that echoes the database and collection names. */
    public static Envelope of(CollectionName name) {
        return ofDatabase(name.database()).with("collection_name", name.collection());
    }

    /**
     * Adds a param.
     *
     * @param value a value that {@link JsonOut#value} can write
     */
    public Envelope with(String name, @Nullable Object value) {
        params.put(name, value);
        return this;
    }

    /**
     * Sends this response.
     *
     * @param expected the estimated size in bytes
     */
    void send(HttpServletResponse response, int expected) throws IOException {
        FastPathServlet.jsonOut(response, expected)
                .raw("{\"status\":\"success\",\"params\":")
                .object(params)
                .raw("}")
                .finish(response);
    }
}
