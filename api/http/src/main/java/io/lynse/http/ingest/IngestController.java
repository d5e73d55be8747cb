package io.lynse.http.ingest;

import io.lynse.events.extract.JsonSyntaxException;
import io.lynse.http.codec.JsonOut;
import io.lynse.http.codec.QueryParameters;
import io.lynse.http.error.LogErrors;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.ingest.BodyScanner;
import io.lynse.ingest.EventItems;
import io.lynse.ingest.EventItems.Form;
import io.lynse.ingest.EventOrigin;
import io.lynse.ingest.GroupOffset;
import io.lynse.ingest.IngestProtocol;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.io.IOException;
import java.util.LinkedHashMap;

/** Serves the native ingest routes. */
@Controller
final class IngestController {
    private final IngestService service;

    IngestController(IngestService service) {
        this.service = service;
    }

    @PostMapping("/api/v1/ingest/raw")
    @RoutePolicy(
            access = Access.WRITE,
            traits = {Trait.SCOPED, Trait.COUNTS_AS_WRITE})
    void lines(HttpServletRequest http, HttpServletResponse response) throws IOException {
        EventOrigin origin = RequestOrigin.of(http);
        IngestRequest request = service.begin(http, IngestProtocol.RAW);
        request.addLinesOrRecords(origin);
        commit(request, response);
    }

    @PostMapping("/api/v1/ingest")
    @RoutePolicy(
            access = Access.WRITE,
            traits = {Trait.SCOPED, Trait.COUNTS_AS_WRITE})
    void items(HttpServletRequest http, HttpServletResponse response) throws IOException {
        EventOrigin origin = RequestOrigin.of(http);
        boolean verbatim = new QueryParameters(http.getQueryString()).flag("verbatim", false);
        IngestRequest request = service.begin(http, IngestProtocol.JSON);
        // A copy of a stream keeps the order of equal times across its requests.
        if (verbatim) request.setOffset(GroupOffset.NONE);
        try {
            readItems(
                    request.scanText(),
                    new EventItems(
                            request, origin, verbatim ? Form.VERBATIM : Form.ITEMS_OR_RECORDS));
        } catch (JsonSyntaxException invalid) {
            throw LogErrors.invalidJson(
                    "The body must be an array such as [{\"event\":\"text\"}], or consecutive"
                            + " objects. Item "
                            + (request.accepted() + request.failed() + 1)
                            + ": "
                            + invalid.getMessage()
                            + ". Send lines to /api/v1/ingest/raw.");
        }
        commit(request, response);
    }

    private static void readItems(BodyScanner body, EventItems items) throws IOException {
        if (body.peekToken() != '{') {
            readArray(body, items);
            return;
        }
        while (body.peekToken() == '{') items.readNext(body);
        if (body.peekToken() >= 0) throw new JsonSyntaxException("expected '{'");
    }

    private static void readArray(BodyScanner body, EventItems items) throws IOException {
        if (!body.skipToken('[')) throw new JsonSyntaxException("expected '['");
        if (!body.skipToken(']')) {
            do {
                items.readNext(body);
            } while (body.skipToken(','));
            if (!body.skipToken(']')) throw new JsonSyntaxException("expected ',' or ']'");
        }
        if (body.peekToken() >= 0) throw new JsonSyntaxException("text follows the array");
    }

    private static void commit(IngestRequest request, HttpServletResponse response)
            throws IOException {
        request.commit();
        request.requireAnyStored();
        var json = new JsonOut(128).raw("{\"data\":{\"accepted\":").number(request.accepted());
        json.raw(",\"failed\":").number(request.failed()).raw("}");
        String failure = request.firstFailure();
        var meta = new LinkedHashMap<String, Object>();
        if (failure != null) meta.put("first_failure", failure);
        if (request.withoutTimestamp() > 0)
            meta.put("without_timestamp", request.withoutTimestamp());
        if (!meta.isEmpty()) json.raw(",\"meta\":").object(meta);
        response.setContentType("application/json");
        json.raw("}").finish(response);
    }
}
