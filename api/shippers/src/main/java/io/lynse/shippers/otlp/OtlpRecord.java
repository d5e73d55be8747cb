package io.lynse.shippers.otlp;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The members of an OTLP log record that are stored. A value is a String, Long, Double, Boolean,
 * List or Map, or null.
 */
final class OtlpRecord {
    /** Unsigned, and 0 if absent. */
    long timeUnixNano;

    long observedTimeUnixNano;
    long severityNumber;
    String severityText = "";
    String eventName = "";
    String traceIdHex = "";
    String spanIdHex = "";
    @Nullable Object body;
    final Map<String, @Nullable Object> attributes = new LinkedHashMap<>();

    /** Returns the value of a double attribute. A field cannot hold NaN or an infinity. */
    static Object doubleValue(double value) {
        return Double.isFinite(value) ? (Object) value : Double.toString(value);
    }
}
