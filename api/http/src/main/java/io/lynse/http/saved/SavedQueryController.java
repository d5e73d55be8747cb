package io.lynse.http.saved;

import io.lynse.http.auth.Caller;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.codec.JsonOut;
import io.lynse.http.error.ErrorCodes;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.route.Destructive;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;
import io.lynse.query.command.CommandKind;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;

import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * LynxDB's routes of saved queries. A change requires {@code admin}, because a saved query runs
 * with the rights of the key that runs it.
 */
@Controller
final class SavedQueryController {

    private static final String QUERIES = "/api/v1/queries";
    private static final String QUERY = QUERIES + "/{id}";
    private static final int TEXT_CHARS_MAX = 256;
    private static final int QUERY_CHARS_MAX = 65_536;
    private static final int METADATA_BYTES_MAX = 16 << 10;
    private static final int METADATA_DEPTH_MAX = 16;

    private final SavedQueries queries;

    SavedQueryController(SavedQueries queries) {
        this.queries = queries;
    }

    @GetMapping(QUERIES)
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    void list(RequestMemory memory, Deadline deadline, HttpServletResponse response)
            throws IOException {
        send(response, HttpServletResponse.SC_OK, queries.list(memory, deadline));
    }

    @GetMapping(QUERY)
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    void get(
            @PathVariable("id") String id,
            RequestMemory memory,
            Deadline deadline,
            HttpServletResponse response)
            throws IOException {
        send(response, HttpServletResponse.SC_OK, queries.get(id, memory, deadline));
    }

    @PostMapping(QUERIES)
    @RoutePolicy(access = Access.ADMIN, traits = Trait.SCOPED)
    void create(
            HttpServletRequest request,
            RequestMemory memory,
            Deadline deadline,
            HttpServletResponse response)
            throws IOException {
        send(
                response,
                HttpServletResponse.SC_CREATED,
                queries.create(definition(request, memory), memory, deadline));
    }

    @PutMapping(QUERY)
    @RoutePolicy(access = Access.ADMIN, traits = Trait.SCOPED)
    void replace(
            @PathVariable("id") String id,
            HttpServletRequest request,
            RequestMemory memory,
            Deadline deadline,
            HttpServletResponse response)
            throws IOException {
        send(
                response,
                HttpServletResponse.SC_OK,
                queries.replace(id, definition(request, memory), memory, deadline));
    }

    @DeleteMapping(QUERY)
    @RoutePolicy(access = Access.ADMIN, traits = Trait.SCOPED)
    @Destructive
    void delete(
            @PathVariable("id") String id,
            RequestMemory memory,
            Deadline deadline,
            HttpServletResponse response) {
        queries.delete(id, memory, deadline);
        response.setStatus(HttpServletResponse.SC_NO_CONTENT);
    }

    /** The query is not parsed, because a client can replace parameters in it before a run. */
    private static Map<String, Object> definition(HttpServletRequest request, RequestMemory memory)
            throws IOException {
        // As on the other log routes, the content type is ignored.
        JsonObject body =
                JsonObject.read(request.getInputStream(), request.getContentLengthLong(), memory);
        for (String bound : List.of("to", "earliest", "latest")) {
            if (body.has(bound))
                throw SavedQueries.invalid(
                        bound + " is not supported: set from, or put the time range in the query");
        }
        String name = text(body, "name", TEXT_CHARS_MAX);
        if (name.isBlank()) throw SavedQueries.invalid("name is required");
        if (name.chars().anyMatch(Character::isISOControl))
            throw SavedQueries.invalid("name must not contain control characters");
        String query = text(body, "q", QUERY_CHARS_MAX);
        if (query.isEmpty()) query = text(body, "query", QUERY_CHARS_MAX);
        if (query.isBlank()) throw SavedQueries.invalid("q is required: it holds the query text");
        // A saved query runs with the key of its user, which can reach more data than its author's.
        if (Caller.scope().isLimited() && CommandKind.writes(query))
            throw new HttpRejection(
                    403,
                    ErrorCodes.FORBIDDEN,
                    "A limited API key cannot save a query with delete or outputlookup. Run the"
                            + " query directly.");
        var definition = new LinkedHashMap<String, Object>();
        definition.put("name", name);
        definition.put("q", query);
        for (String optional : List.of("from", "source")) {
            String value = text(body, optional, TEXT_CHARS_MAX);
            if (!value.isEmpty()) definition.put(optional, value);
        }
        Object metadata = body.raw("metadata");
        if (metadata == null) return definition;
        if (!(metadata instanceof Map<?, ?> members)
                || depth(members) > METADATA_DEPTH_MAX
                || JsonOut.encode(members).length > METADATA_BYTES_MAX) {
            throw SavedQueries.invalid(
                    "metadata must be an object of at most %d bytes and %d levels"
                            .formatted(METADATA_BYTES_MAX, METADATA_DEPTH_MAX));
        }
        if (!members.isEmpty()) definition.put("metadata", members);
        return definition;
    }

    private static int depth(@Nullable Object value) {
        if (value instanceof Map<?, ?> object) return depth(object.values());
        if (!(value instanceof Collection<?> elements)) return 0;
        return 1 + elements.stream().mapToInt(SavedQueryController::depth).max().orElse(0);
    }

    private static String text(JsonObject body, String field, int charsMax) {
        Object value = body.raw(field);
        if (value == null) return "";
        if (value instanceof String text && text.length() <= charsMax) return text;
        throw SavedQueries.invalid(
                field + " must be a string of at most " + charsMax + " characters");
    }

    private static void send(HttpServletResponse response, int status, Object data)
            throws IOException {
        response.setStatus(status);
        response.setContentType("application/json");
        new JsonOut(1024, response.getOutputStream()).object(Map.of("data", data)).finish(response);
    }
}
