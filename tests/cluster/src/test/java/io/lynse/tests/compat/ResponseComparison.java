package io.lynse.tests.compat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Compares a response with the recorded one, by the rules of the script that came with the
 * recordings. For an error, only the status, the {@code code} and the fragments that clients depend
 * on are compared. If LynseDB's response is marked as wrong, only the status is compared.
 */
final class ResponseComparison {

    private ResponseComparison() {}

    /** Returns the differences, or an empty list if the response matches. */
    static List<String> differences(Exchange exchange, ApiResponse response, String directory) {
        if (exchange.lynseDbBug() != null) return compareStatusOnly(exchange, response);
        if (response.status() != exchange.status()) {
            return List.of("status: want " + exchange.status() + " got " + abbreviate(response));
        }
        if (exchange.volatilePaths().contains("")) return List.of();
        byte[] body =
                Exchange.replaceInBytes(response.body(), directory, Exchange.DIRECTORY_PLACEHOLDER);
        JsonNode expected = exchange.responseJson();
        if (expected != null) return compareJson(exchange, expected, body);
        return response.status() >= 400 ? List.of() : compareBytes(exchange, body);
    }

    private static List<String> compareStatusOnly(Exchange exchange, ApiResponse response) {
        var accepted = new TreeSet<>(exchange.acceptedStatuses());
        accepted.add(exchange.status());
        return accepted.contains(response.status())
                ? List.of()
                : List.of("status: want one of " + accepted + " got " + abbreviate(response));
    }

    private static List<String> compareJson(Exchange exchange, JsonNode expected, byte[] body) {
        JsonNode actual;
        try {
            actual = Api.JSON.readTree(body);
        } catch (JacksonException noJson) {
            return List.of("not JSON: " + noJson.getOriginalMessage());
        }
        if (exchange.status() >= 400) return compareError(exchange, expected, actual);
        return new JsonComparison(exchange.volatilePaths(), exchange.unordered())
                .differences(expected, actual);
    }

    private static List<String> compareError(
            Exchange exchange, JsonNode expected, JsonNode actual) {
        var found = new ArrayList<String>();
        if (expected.has("code") && !expected.get("code").equals(actual.get("code"))) {
            found.add("code: want " + expected.get("code") + " got " + actual.get("code"));
        }
        String text = actual.path("error").toString();
        exchange.errorContains().stream()
                .filter(part -> !actual.path("error").asString(text).contains(part))
                .forEach(part -> found.add("error: want text '" + part + "' got " + text));
        return found;
    }

    private static List<String> compareBytes(Exchange exchange, byte[] body) {
        try {
            Optional<JsonNode> expected =
                    BinaryResponseDecoder.decode(exchange.path(), exchange.responseBytes());
            if (expected.isEmpty()) {
                return Arrays.equals(exchange.responseBytes(), body)
                        ? List.of()
                        : List.of("body: bytes differ");
            }
            JsonNode actual = BinaryResponseDecoder.decode(exchange.path(), body).orElseThrow();
            return new JsonComparison(exchange.volatilePaths(), exchange.unordered())
                    .differences(expected.get(), actual);
        } catch (IllegalArgumentException malformed) {
            return List.of("malformed binary response: " + malformed.getMessage());
        }
    }

    private static String abbreviate(ApiResponse response) {
        String text = response.toString();
        return text.substring(0, Math.min(200, text.length()));
    }
}
