package io.lynse.tests.compat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One recorded request, with LynseDB's response.
 *
 * @param number position in the recording, starting at 1
 * @param scenario the scenario's name; scenarios are independent, and each creates and drops its
 *     own database
 * @param body the request body, or null. In the body and the path, {@code {{TMP}}} stands for an
 *     empty directory on the server
 * @param volatilePaths JSON pointers whose values may differ; the empty pointer is the whole body
 * @param unordered JSON pointers of arrays whose order does not matter
 * @param errorContains fragments of the error message that clients depend on
 * @param lynseDbBug why LynseDB's response is wrong and must not be copied, or null
 * @param acceptedStatuses if LynseDB's response is wrong, the statuses that are accepted in
 *     addition to the recorded one
 * @param responseJson the recorded body, or null if it was binary or is entirely volatile
 */
record Exchange(
        int number,
        String scenario,
        String method,
        String path,
        Map<String, String> headers,
        byte @Nullable [] body,
        int status,
        Set<String> volatilePaths,
        Set<String> unordered,
        List<String> errorContains,
        @Nullable String lynseDbBug,
        Set<Integer> acceptedStatuses,
        @Nullable JsonNode responseJson,
        byte[] responseBytes) {

    static final String DIRECTORY_PLACEHOLDER = "{{TMP}}";

    static Exchange parse(String line) {
        JsonNode json = Api.JSON.readTree(line);
        return new Exchange(
                json.get("n").intValue(),
                json.get("scenario").stringValue(),
                json.get("method").stringValue(),
                json.get("path").stringValue(),
                headers(json),
                body(json),
                json.get("status").intValue(),
                Set.copyOf(strings(json, "volatile")),
                Set.copyOf(strings(json, "unordered")),
                strings(json, "error_contains"),
                json.path("original_bug").asStringOpt().orElse(null),
                statuses(json),
                json.get("response_json"),
                Base64.getDecoder().decode(json.path("response_base64").asString("")));
    }

    ApiResponse send(Api api, String directory) throws IOException {
        byte[] sent =
                body == null ? new byte[0] : replaceInBytes(body, DIRECTORY_PLACEHOLDER, directory);
        return api.send(method, path.replace(DIRECTORY_PLACEHOLDER, directory), headers, sent);
    }

    /** Substitutes text in a body. Recordings contain a placeholder for the server's directory. */
    static byte[] replaceInBytes(byte[] bytes, String from, String to) {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        return text.contains(from)
                ? text.replace(from, to).getBytes(StandardCharsets.ISO_8859_1)
                : bytes;
    }

    private static byte @Nullable [] body(JsonNode json) {
        if (json.has("body_json")) return Api.JSON.writeValueAsBytes(json.get("body_json"));
        if (json.has("body_base64")) {
            return Base64.getDecoder().decode(json.get("body_base64").stringValue());
        }
        return null;
    }

    private static Map<String, String> headers(JsonNode json) {
        var headers = new HashMap<String, String>();
        json.get("headers")
                .properties()
                .forEach(header -> headers.put(header.getKey(), header.getValue().stringValue()));
        return Map.copyOf(headers);
    }

    private static List<String> strings(JsonNode json, String key) {
        return json.path(key).valueStream().map(JsonNode::stringValue).toList();
    }

    private static Set<Integer> statuses(JsonNode json) {
        var statuses = new HashSet<Integer>();
        json.path("ours_status").forEach(each -> statuses.add(each.intValue()));
        return Set.copyOf(statuses);
    }
}
