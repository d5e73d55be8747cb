package io.lynse.model.index;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The parameters of an index build. A parameter that is missing has the index's default.
 *
 * @param values values within their bounds; Integers, or Doubles for real-valued parameters
 */
public record IndexParameters(Map<IndexParameter, Number> values) {

    public static final IndexParameters NONE = new IndexParameters(Map.of());

    public IndexParameters {
        var checked = new EnumMap<IndexParameter, Number>(IndexParameter.class);
        values.forEach((parameter, value) -> {
            if (!parameter.allows(value)) {
                throw new IllegalArgumentException(parameter.requirement() + ": " + value);
            }
            // A cleared flag is the default, so that it needs no newer format version.
            if (parameter.isFlag() && value.intValue() == 0) return;
            checked.put(
                    parameter,
                    parameter.isInteger()
                            ? (Number) value.intValue()
                            : (Number) value.doubleValue());
        });
        values = Collections.unmodifiableMap(checked);
    }

    /**
     * Parses the parameters of the mode's index family. Parameters of other families are ignored,
     * as the API contract requires.
     *
     * @param given the parameters by name, as sent; a null value counts as missing
     * @throws LynseException InvalidArgument for an unknown parameter or an invalid value
     */
    public static IndexParameters of(
            IndexMode mode, Map<String, ? extends @Nullable Object> given) {
        var values = new EnumMap<IndexParameter, Number>(IndexParameter.class);
        given.forEach((name, value) -> {
            IndexParameter parameter =
                    IndexParameter.named(name)
                            .orElseThrow(
                                    () -> invalid(name, "unknown index parameter '" + name + "'"));
            if (value == null || !parameter.appliesTo(mode.family())) return;
            if (parameter.isFlag() && value instanceof Boolean set) {
                values.put(parameter, set ? 1 : 0);
                return;
            }
            if (!parameter.allows(value)) {
                throw invalid(name, parameter.requirement() + ": " + value);
            }
            values.put(parameter, (Number) value);
        });
        return new IndexParameters(values);
    }

    /** Returns the value of an integer parameter, or the default if it is missing. */
    public int intValue(IndexParameter parameter, int defaultValue) {
        Number value = values.get(parameter);
        return value == null ? defaultValue : value.intValue();
    }

    /** Returns the {@link FormatLevel} that the parameters need. */
    public FormatLevel formatLevel() {
        return values.containsKey(IndexParameter.ON_DISK)
                ? FormatLevel.VECTOR_STORAGE
                : FormatLevel.VECTORS;
    }

    /** Returns the parameters without those that need a higher {@link FormatLevel}. */
    public IndexParameters supportedAt(int level) {
        if (level >= formatLevel().number()) return this;
        var supported = new EnumMap<>(values);
        supported.remove(IndexParameter.ON_DISK);
        return new IndexParameters(supported);
    }

    /**
     * Checks that the parameters may be stored at a {@link FormatLevel}.
     *
     * @throws LynseException Conflict if they need a higher level
     */
    public void requireSupportedAt(int level) {
        formatLevel().requireEnabled(level, "the index parameter on_disk");
    }

    /** Returns the values by name, in the order of {@link IndexParameter}. */
    public Map<String, Number> byName() {
        var out = new LinkedHashMap<String, Number>();
        values.forEach((parameter, value) -> out.put(parameter.text(), value));
        return out;
    }

    private static LynseException invalid(String name, String reason) {
        return new LynseException(
                LynseError.invalid("params." + name, "Invalid argument: " + reason));
    }
}
