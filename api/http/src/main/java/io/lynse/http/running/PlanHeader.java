package io.lynse.http.running;

import io.lynse.http.error.HttpRejection;
import io.lynse.model.request.SearchProfile;

import jakarta.servlet.http.HttpServletResponse;

import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;

/**
 * Returns the plan of a search in a header, because the bodies follow the formats of other APIs.
 */
public final class PlanHeader {
    static final String REQUEST = "X-Lynse-Profile";
    private static final String RESPONSE = "X-Lynse-Plan";

    /** By default, nginx accepts 4 KiB for all headers of a response. */
    static final int CHARS_MAX = 3_000;

    private static final JsonMapper ASCII =
            JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    private PlanHeader() {}

    /** Parses the value of the request's header. */
    static boolean isRequested(String value) {
        if (value.equals("true") || value.equals("false")) return value.equals("true");
        throw new HttpRejection(
                400, "invalid_argument", "The header " + REQUEST + " must be true or false.");
    }

    /** Must be called after the search, and before the response starts. */
    public static void set(SearchProfile profile, HttpServletResponse response) {
        response.setHeader(RESPONSE, encode(profile.steps(), profile.isComplete()));
    }

    static String encode(List<SearchProfile.Step> steps, boolean complete) {
        var plan = ASCII.createObjectNode().put("complete", complete);
        var array = plan.putArray("steps");
        for (SearchProfile.Step step : steps) {
            array.addObject()
                    .put("operation", step.operation())
                    .put("target", step.target())
                    .put("method", step.method())
                    .put("parts", step.parts())
                    .put("rows", step.rows())
                    .put("rows_read", step.rowsRead());
        }
        String json = ASCII.writeValueAsString(plan);
        return json.length() <= CHARS_MAX
                ? json
                : encode(steps.subList(0, steps.size() - 1), false);
    }
}
