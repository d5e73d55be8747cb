package io.lynse.http.vector;

import io.lynse.error.LynseException;
import io.lynse.http.route.RequestValues;
import io.lynse.http.route.RouteContext;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.Metric;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Validates the names, dimensions and index modes of vector fields. */
final class VectorFieldRules {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]+");

    private static final Set<Metric> MULTIVECTOR_METRICS =
            Set.of(Metric.IP, Metric.L2, Metric.COSINE, Metric.L1);

    private VectorFieldRules() {}

    /** Returns the value of {@code field_name} if a named field can have it. */
    static String name(String name) {
        if (name.isEmpty()) throw invalidName("vector field name cannot be empty");
        if (name.equals(VectorField.DEFAULT_NAME))
            throw invalidName("'default' is reserved for the primary collection vector");
        if (!NAME.matcher(RequestValues.boundedFieldName("field_name", name)).matches()) {
            throw invalidName(
                    "vector field name may only contain ASCII letters, digits, '_' and '-'");
        }
        return name;
    }

    /** Returns the field with the given name, or rejects the name. */
    static VectorField find(List<VectorField> fields, String name) {
        return fields.stream()
                .filter(field -> field.name().equals(name))
                .findFirst()
                .orElseThrow(() -> invalidName("vector field '" + name + "' does not exist"));
    }

    private static LynseException invalidName(String reason) {
        return RouteContext.invalid("field_name", "Invalid argument: field_name: " + reason);
    }

    static int dimension(int dimension) {
        if (dimension < 1 || dimension > CollectionSpec.DIMENSION_MAX) {
            throw RouteContext.invalid(
                    "dim",
                    "Invalid argument: dim: vector field dimension must be greater than zero and at"
                            + " most "
                            + CollectionSpec.DIMENSION_MAX
                            + ", got "
                            + dimension);
        }
        return dimension;
    }

    /**
     * Returns the index mode of a field. Either argument determines the metric if the other is
     * null.
     */
    static IndexMode mode(@Nullable String metricName, @Nullable String modeText) {
        if (metricName == null) return modeText == null ? IndexMode.DEFAULT : mode(modeText);
        Metric metric =
                Metric.named(metricName)
                        .orElseThrow(() ->
                                RouteContext.invalid(
                                        "metric",
                                        "Invalid argument: unsupported vector field metric"
                                                + " '"
                                                + metricName
                                                + "'"));
        if (modeText == null) return IndexMode.flat(metric);
        IndexMode mode = mode(modeText);
        if (mode.metric() != metric) {
            throw RouteContext.invalid(
                    "index_mode",
                    "Invalid argument: vector field metric '"
                            + metricName
                            + "' does not match index mode '"
                            + modeText
                            + "'");
        }
        return mode;
    }

    static IndexMode mode(String text) {
        return IndexMode.parse(text).orElseThrow(() -> invalidMode(text));
    }

    /**
     * Rejects a mode whose metric is not defined for the dimension. A dimension of 0 is not set
     * yet.
     */
    static void requireDimension(IndexMode mode, int dimension) {
        if (mode.metric() == Metric.HAVERSINE && dimension != 0 && dimension != 2) {
            throw RouteContext.invalid(
                    "index_mode",
                    "Invalid argument: index_mode: the Haversine metric requires dimension 2 as"
                            + " [longitude, latitude] in degrees, got "
                            + dimension);
        }
    }

    /** Rejects a mode that a multivector field cannot have. */
    static void requireMultivectorMode(IndexMode mode) {
        if (!MULTIVECTOR_METRICS.contains(mode.metric())) {
            throw RouteContext.invalid(
                    "metric",
                    "Invalid argument: metric: a multivector field supports only ip, l2, cosine and"
                            + " l1");
        }
        if (mode.approximate() || mode.usesCodes()) {
            throw RouteContext.invalid(
                    "index_mode",
                    "Invalid argument: index_mode: a multivector field cannot have an index");
        }
    }

    private static LynseException invalidMode(String text) {
        String reason =
                knownFamily(text) ? "unsupported index/metric combination" : "unknown index type";
        return RouteContext.invalid(
                "index_mode", "Invalid argument: " + reason + " '" + text + "'");
    }

    private static boolean knownFamily(String text) {
        String family = text.strip().toUpperCase(Locale.ROOT).split("-", 2)[0];
        return Arrays.stream(IndexMode.Family.values())
                .anyMatch(known -> known.name().equals(family));
    }
}
