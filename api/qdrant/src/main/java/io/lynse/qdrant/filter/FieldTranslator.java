package io.lynse.qdrant.filter;

import com.google.protobuf.Timestamp;

import io.lynse.model.filter.FilterTerm;
import io.lynse.model.filter.Operand;
import io.lynse.model.filter.TypedOperator;
import io.lynse.model.filter.UuidSpellings;
import io.lynse.qdrant.model.PointIds;
import io.lynse.qdrant.model.QdrantErrors;
import io.qdrant.client.grpc.Common.DatetimeRange;
import io.qdrant.client.grpc.Common.FieldCondition;
import io.qdrant.client.grpc.Common.GeoBoundingBox;
import io.qdrant.client.grpc.Common.GeoLineString;
import io.qdrant.client.grpc.Common.GeoPoint;
import io.qdrant.client.grpc.Common.GeoPolygon;
import io.qdrant.client.grpc.Common.GeoRadius;
import io.qdrant.client.grpc.Common.Match;
import io.qdrant.client.grpc.Common.Range;
import io.qdrant.client.grpc.Common.ValuesCount;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Translates a condition on the values at one path. */
final class FieldTranslator {
    private static final long SECONDS_MIN = Instant.parse("0000-01-01T00:00:00Z").getEpochSecond();
    private static final long SECONDS_MAX = Instant.parse("9999-12-31T23:59:59Z").getEpochSecond();
    private static final int NANOS_MAX = 999_999_999;
    private static final int LATITUDE_MAX = 90;
    private static final int LONGITUDE_MAX = 180;
    private static final int RING_POINTS_MIN = 4;
    private static final int RING_POINTS_MAX = 100_000;

    private final String key;
    private final Operand path;
    private final TextMatch text;
    private final UuidMatch uuids;
    private final FilterSize size;

    /** How a list compares UUIDs. On a uuid index, the case and the hyphens do not matter. */
    enum UuidMatch {
        /** The field has no uuid index. */
        EXACT,
        /** The list has every spelling of each value. Members of every version accept this. */
        LISTED_SPELLINGS,
        /** The list has each value once, and its operator knows the spellings. */
        OPERATOR
    }

    /**
     * @param key the normalized path
     */
    FieldTranslator(String key, TextMatch text, UuidMatch uuids, FilterSize size) {
        this.key = key;
        this.path = Operand.of(key);
        this.text = text;
        this.uuids = uuids;
        this.size = size;
    }

    /**
     * If a condition has several tests, a test of the whole value takes precedence. Otherwise one
     * matching test is enough.
     */
    FilterTerm translate(FieldCondition field) {
        if (field.hasValuesCount()) return valuesCount(field.getValuesCount());
        if (field.hasIsEmpty())
            return expecting(field.getIsEmpty(), FilterTerm.call(TypedOperator.IS_EMPTY, path));
        if (field.hasIsNull()) return expecting(field.getIsNull(), isNull(key));
        var tests = new ArrayList<FilterTerm>();
        if (field.hasMatch()) tests.add(match(field.getMatch()));
        if (field.hasRange()) {
            tests.add(range(field.getRange()));
        } else if (field.hasDatetimeRange()) {
            tests.add(datetimeRange(field.getDatetimeRange()));
        }
        if (field.hasGeoRadius()) tests.add(radius(field.getGeoRadius()));
        if (field.hasGeoBoundingBox()) tests.add(box(field.getGeoBoundingBox()));
        if (field.hasGeoPolygon()) tests.add(polygon(field.getGeoPolygon()));
        if (tests.isEmpty())
            throw QdrantErrors.validation(
                    "filter", "At least one field condition must be specified");
        return FilterTerm.any(tests);
    }

    /** Returns the test for null at a normalized path, or directly in an array there. */
    static FilterTerm isNull(String key) {
        return FilterTerm.any(
                List.of(
                        FilterTerm.call(TypedOperator.IS_NULL, Operand.of(key)),
                        FilterTerm.call(TypedOperator.IS_NULL, Operand.of(key + "[]"))));
    }

    private static FilterTerm expecting(boolean wanted, FilterTerm test) {
        return wanted ? test : FilterTerm.not(test);
    }

    private FilterTerm match(Match match) {
        return switch (match.getMatchValueCase()) {
            case KEYWORD -> anyIn(List.of(match.getKeyword()));
            case INTEGER -> anyIn(List.of(match.getInteger()));
            case BOOLEAN -> anyIn(List.of(match.getBoolean()));
            case KEYWORDS -> anyIn(match.getKeywords().getStringsList());
            case INTEGERS -> anyIn(match.getIntegers().getIntegersList());
            case EXCEPT_KEYWORDS -> anyNotIn(match.getExceptKeywords().getStringsList());
            case EXCEPT_INTEGERS -> anyNotIn(match.getExceptIntegers().getIntegersList());
            case TEXT -> text.allWords(match.getText());
            case TEXT_ANY -> text.anyWord(match.getTextAny());
            case PHRASE -> text.phrase(match.getPhrase());
            case PREFIX ->
                    FilterTerm.call(
                            TypedOperator.ANY_PREFIX, path, TextMatch.literal(match.getPrefix()));
            case SUBSTRING ->
                    FilterTerm.call(
                            TypedOperator.ANY_SUBSTRING,
                            path,
                            TextMatch.literal(match.getSubstring()));
            case MATCHVALUE_NOT_SET ->
                    throw QdrantErrors.wrongInput("filter: Malformed Match condition");
        };
    }

    FilterTerm anyIn(Collection<?> values) {
        List<Operand> options = literals(values).toList();
        return uuids == UuidMatch.OPERATOR
                ? FilterTerm.anyUuidIn(path, options)
                : FilterTerm.anyIn(path, options);
    }

    FilterTerm anyNotIn(Collection<?> values) {
        return FilterTerm.call(
                uuids == UuidMatch.OPERATOR
                        ? TypedOperator.ANY_UUID_NOT_IN
                        : TypedOperator.ANY_NOT_IN,
                Stream.concat(Stream.of(path), literals(values)).toList());
    }

    private Stream<Operand> literals(Collection<?> values) {
        size.addValues(values.size());
        for (Object value : values) {
            if (value instanceof String string) size.addValueChars(string.length());
        }
        return values.stream().flatMap(this::spellings).map(FieldTranslator::literal);
    }

    private Stream<?> spellings(Object value) {
        if (uuids == UuidMatch.EXACT || !(value instanceof String given)) return Stream.of(value);
        if (uuids == UuidMatch.OPERATOR && UuidSpellings.canonical(given) != null)
            return Stream.of(value);
        String uuid = PointIds.uuidOrNull(given);
        if (uuid == null) return Stream.of(value);
        if (uuids == UuidMatch.OPERATOR) return Stream.of(value, uuid);
        return Stream.concat(Stream.of(value), UuidSpellings.of(uuid).stream()).distinct();
    }

    private static Operand literal(Object value) {
        return switch (value) {
            case String string -> Operand.of(string);
            case Long number -> Operand.of(number.longValue());
            case Boolean flag -> Operand.of(flag.booleanValue());
            default ->
                    throw new IllegalArgumentException(
                            "not a string, an integer or a boolean: " + value.getClass());
        };
    }

    private FilterTerm range(Range range) {
        var arguments = new ArrayList<>(List.of(path));
        if (range.hasGt()) addBound(arguments, ">", range.getGt());
        if (range.hasGte()) addBound(arguments, ">=", range.getGte());
        if (range.hasLt()) addBound(arguments, "<", range.getLt());
        if (range.hasLte()) addBound(arguments, "<=", range.getLte());
        return FilterTerm.call(TypedOperator.ANY_RANGE, arguments);
    }

    private static void addBound(List<Operand> arguments, String operator, double limit) {
        if (Double.isNaN(limit))
            throw QdrantErrors.wrongInput("filter: a bound of a range must be a number");
        // Stored numbers are finite, so the largest double can replace infinity.
        String side = operator.substring(0, 1);
        String exact =
                Double.isFinite(limit)
                        ? operator
                        : (limit > 0) == side.equals("<") ? side + "=" : side;
        arguments.add(Operand.of(exact));
        arguments.add(Operand.of(Math.clamp(limit, -Double.MAX_VALUE, Double.MAX_VALUE)));
    }

    private FilterTerm datetimeRange(DatetimeRange range) {
        var arguments = new ArrayList<>(List.of(path));
        if (range.hasGt()) arguments.addAll(List.of(Operand.of(">"), time(range.getGt())));
        if (range.hasGte()) arguments.addAll(List.of(Operand.of(">="), time(range.getGte())));
        if (range.hasLt()) arguments.addAll(List.of(Operand.of("<"), time(range.getLt())));
        if (range.hasLte()) arguments.addAll(List.of(Operand.of("<="), time(range.getLte())));
        return FilterTerm.call(TypedOperator.ANY_DATETIME, arguments);
    }

    private static Operand time(Timestamp time) {
        if (time.getSeconds() < SECONDS_MIN
                || time.getSeconds() > SECONDS_MAX
                || time.getNanos() < 0
                || time.getNanos() > NANOS_MAX)
            throw QdrantErrors.wrongInput(
                    "filter: a bound of a datetime range must be a time in the years 0 to 9999");
        return Operand.of(Instant.ofEpochSecond(time.getSeconds(), time.getNanos()).toString());
    }

    private FilterTerm valuesCount(ValuesCount count) {
        var arguments = new ArrayList<>(List.of(path));
        if (count.hasGt())
            arguments.addAll(List.of(Operand.of(">"), Operand.unsigned(count.getGt())));
        if (count.hasGte())
            arguments.addAll(List.of(Operand.of(">="), Operand.unsigned(count.getGte())));
        if (count.hasLt())
            arguments.addAll(List.of(Operand.of("<"), Operand.unsigned(count.getLt())));
        if (count.hasLte())
            arguments.addAll(List.of(Operand.of("<="), Operand.unsigned(count.getLte())));
        return FilterTerm.call(TypedOperator.VALUE_COUNT, arguments);
    }

    private FilterTerm radius(GeoRadius circle) {
        if (!circle.hasCenter() || !Float.isFinite(circle.getRadius()))
            throw QdrantErrors.wrongInput("filter: geo_radius needs a center and a finite radius");
        var arguments = new ArrayList<>(List.of(path));
        arguments.addAll(point(circle.getCenter()));
        arguments.add(Operand.of(circle.getRadius()));
        return FilterTerm.call(TypedOperator.ANY_GEO_RADIUS, arguments);
    }

    private FilterTerm box(GeoBoundingBox box) {
        if (!box.hasTopLeft() || !box.hasBottomRight())
            throw QdrantErrors.wrongInput(
                    "filter: geo_bounding_box needs top_left and bottom_right");
        var arguments = new ArrayList<>(List.of(path));
        arguments.addAll(point(box.getTopLeft()));
        arguments.addAll(point(box.getBottomRight()));
        return FilterTerm.call(TypedOperator.ANY_GEO_BOX, arguments);
    }

    private FilterTerm polygon(GeoPolygon polygon) {
        var arguments = new ArrayList<>(List.of(path, ring("exterior", polygon.getExterior())));
        for (GeoLineString hole : polygon.getInteriorsList())
            arguments.add(ring("interiors", hole));
        return FilterTerm.call(TypedOperator.ANY_GEO_POLYGON, arguments);
    }

    private Operand ring(String name, GeoLineString line) {
        List<GeoPoint> points = line.getPointsList();
        String invalid = "filter: geo_polygon." + name + ": polygon invalid, ";
        if (points.size() < RING_POINTS_MIN || points.size() > RING_POINTS_MAX) {
            throw QdrantErrors.wrongInput(
                    invalid
                            + "the size must be at least %d and at most %d, got %d"
                                    .formatted(RING_POINTS_MIN, RING_POINTS_MAX, points.size()));
        }
        if (Math.abs(points.getFirst().getLat() - points.getLast().getLat()) > Math.ulp(1.0)
                || Math.abs(points.getFirst().getLon() - points.getLast().getLon())
                        > Math.ulp(1.0)) {
            throw QdrantErrors.wrongInput(invalid + "the first and the last point must be equal");
        }
        String ring =
                points.stream()
                        .map(FieldTranslator::point)
                        .map(degrees -> degrees.getFirst() + " " + degrees.getLast())
                        .collect(Collectors.joining(","));
        size.addValueChars(ring.length());
        return Operand.of(ring);
    }

    /** Returns two arguments: the latitude and the longitude. */
    private static List<Operand> point(GeoPoint point) {
        if (Math.abs(point.getLat()) <= LATITUDE_MAX && Math.abs(point.getLon()) <= LONGITUDE_MAX)
            return List.of(Operand.of(point.getLat()), Operand.of(point.getLon()));
        throw QdrantErrors.wrongInput(
                "filter: a geo point needs a lat from -90 to 90 and a lon from -180 to 180");
    }
}
