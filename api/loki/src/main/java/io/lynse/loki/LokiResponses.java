package io.lynse.loki;

import io.lynse.http.codec.JsonOut;
import io.lynse.query.logql.Series;

import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Writes Loki's response bodies. Streaming parsers need a result's type and flags before the
 * result, so members have a fixed order.
 */
final class LokiResponses {
    private LokiResponses() {}

    static void send(HttpServletResponse response, Object body) throws IOException {
        response.setContentType("application/json");
        new JsonOut(4096, response.getOutputStream()).value(body).finish(response);
    }

    static void sendData(HttpServletResponse response, Object data) throws IOException {
        send(response, object("status", "success", "data", data));
    }

    static Map<String, Object> object(
            String firstName, Object first, String secondName, Object second) {
        var object = new LinkedHashMap<String, Object>();
        object.put(firstName, first);
        object.put(secondName, second);
        return object;
    }

    static Map<String, Object> result(String type, Object result) {
        return object("resultType", type, "result", result);
    }

    static Map<String, Object> vector(List<Series> all) {
        return result(
                "vector",
                all.stream()
                        .map(series -> object("metric", series.labels(), "value", point(series, 0)))
                        .toList());
    }

    static Map<String, Object> matrix(List<Series> all) {
        return result(
                "matrix",
                all.stream()
                        .map(series -> object("metric", series.labels(), "values", points(series)))
                        .toList());
    }

    private static JsonOut.Part points(Series series) {
        return out ->
                out.value(
                        IntStream.range(0, series.size()).mapToObj(i -> point(series, i)).toList());
    }

    static JsonOut.Part point(Series series, int index) {
        return point(series.timeNanos(index), series.value(index));
    }

    /** A point has its time in seconds, and its value as a string. */
    static JsonOut.Part point(long timeNanos, double value) {
        return out ->
                out.raw("[")
                        .raw(plain(BigDecimal.valueOf(timeNanos, 9)))
                        .raw(",")
                        .string(format(value))
                        .raw("]");
    }

    private static String format(double value) {
        if (Double.isNaN(value)) return "NaN";
        if (Double.isInfinite(value)) return value > 0 ? "+Inf" : "-Inf";
        return plain(BigDecimal.valueOf(value));
    }

    private static String plain(BigDecimal number) {
        return number.stripTrailingZeros().toPlainString();
    }
}
