package io.lynse.engine.filter.evaluation;

import io.lynse.engine.filter.evaluation.Expression.Comparison;
import io.lynse.engine.inverted.field.GeoCell;
import io.lynse.model.field.Haversine;
import io.lynse.model.field.Timestamp;
import io.lynse.model.filter.UuidSpellings;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The test that a typed operator applies to one element. No test converts between types. Log
 * entries contain filters, so a result must be the same on every machine and in every release.
 */
public interface ElementTest {

    boolean matches(Object element, DeadlineChecker deadline);

    /** One comparison of a range, with the element on the left. */
    record Bound<T>(Comparison operator, T limit) {}

    /**
     * Tests whether the element is one of the options, or none of them.
     *
     * @param options strings, booleans and integers
     * @param ofUuids whether all {@link UuidSpellings} equal a canonical UUID among the options
     */
    record OneOf(Set<Object> options, boolean negated, boolean ofUuids) implements ElementTest {
        /** Returns a UUID in its canonical spelling, and any other value unchanged. */
        public static Object canonical(Object value) {
            return value instanceof String text
                            && UuidSpellings.canonical(text) instanceof String uuid
                    ? uuid
                    : value;
        }

        /** Returns the elements that equal an option. */
        public Stream<Object> storedForms() {
            if (!ofUuids) return options.stream();
            return options.stream()
                    .flatMap(option ->
                            option instanceof String text && UuidSpellings.canonical(text) != null
                                    ? UuidSpellings.of(text).stream()
                                    : Stream.of(option));
        }

        @Override
        public boolean matches(Object element, DeadlineChecker deadline) {
            if (element instanceof List || element instanceof Map) return negated;
            if (element instanceof String text) deadline.spend(text.length());
            return options.contains(ofUuids ? canonical(element) : element) != negated;
        }
    }

    /** Compares a number with all bounds, after rounding it to a double. */
    record NumberRange(List<Bound<Double>> bounds) implements ElementTest {
        @Override
        public boolean matches(Object element, DeadlineChecker deadline) {
            return element instanceof Number number && contains(number.doubleValue());
        }

        public boolean contains(double value) {
            for (Bound<Double> bound : bounds) {
                if (!bound.operator().holds(Numbers.compare(value, bound.limit()))) return false;
            }
            return true;
        }
    }

    record TimeRange(List<Bound<Timestamp>> bounds) implements ElementTest {
        private static final int PARSE_STEPS = 128;

        @Override
        public boolean matches(Object element, DeadlineChecker deadline) {
            if (!(element instanceof String text)) return false;
            deadline.spend(PARSE_STEPS + text.length());
            Timestamp time = Timestamp.parse(text);
            if (time == null) return false;
            for (Bound<Timestamp> bound : bounds) {
                if (!bound.operator().holds(time.compareTo(bound.limit()))) return false;
            }
            return true;
        }
    }

    record Prefix(String prefix) implements ElementTest {
        @Override
        public boolean matches(Object element, DeadlineChecker deadline) {
            deadline.spend(prefix.length());
            return element instanceof String text && text.startsWith(prefix);
        }
    }

    record Substring(String part) implements ElementTest {
        /** A search can be quadratic, so the deadline is checked after this many positions. */
        private static final int WINDOW = 1 << 12;

        @Override
        public boolean matches(Object element, DeadlineChecker deadline) {
            if (!(element instanceof String text)) return false;
            for (int from = 0; from <= text.length() - part.length(); from += WINDOW) {
                int to = Math.min(text.length(), from + WINDOW + part.length());
                deadline.spend(to - from);
                if (text.indexOf(part, from, to) >= 0) return true;
            }
            return false;
        }
    }

    /** A region that is tested against objects with the numbers {@code lat} and {@code lon}. */
    sealed interface Region extends ElementTest {
        int POINT_STEPS = 64;

        /** How much of a cell is in a region. {@link #UNKNOWN} is always a valid result. */
        enum Overlap {
            NONE,
            FULL,
            UNKNOWN
        }

        Overlap overlap(GeoCell cell, DeadlineChecker deadline);

        boolean contains(double latitude, double longitude, DeadlineChecker deadline);

        @Override
        default boolean matches(Object element, DeadlineChecker deadline) {
            deadline.spend(POINT_STEPS);
            return element instanceof Map<?, ?> point
                    && point.get("lat") instanceof Number latitude
                    && point.get("lon") instanceof Number longitude
                    && contains(latitude.doubleValue(), longitude.doubleValue(), deadline);
        }
    }

    /** The points whose haversine distance from the center is less than the radius. */
    record Circle(double centerLatitude, double centerLongitude, double radiusMeters)
            implements Region {
        /** The length of one degree of a great circle, rounded up. */
        private static final double DEGREE_METERS = 111_196;

        /** Exceeds the rounding error of two distances, which is largest near the antipode. */
        private static final double ERROR_METERS = 2;

        public boolean coversEarth() {
            return radiusMeters > 180 * DEGREE_METERS;
        }

        /** Applies the triangle inequality, which also holds at the poles and the antimeridian. */
        @Override
        public Overlap overlap(GeoCell cell, DeadlineChecker deadline) {
            double latitude = (cell.south() + cell.north()) / 2;
            double longitude = (cell.west() + cell.east()) / 2;
            // A path along the middle parallel and then along a meridian reaches every point.
            double alongParallel = (cell.east() - longitude) * Math.cos(Math.toRadians(latitude));
            double reach = (alongParallel + cell.north() - latitude) * DEGREE_METERS + ERROR_METERS;
            double distance =
                    Haversine.meters(centerLatitude, centerLongitude, latitude, longitude);
            if (distance - reach > radiusMeters) return Overlap.NONE;
            return distance + reach < radiusMeters ? Overlap.FULL : Overlap.UNKNOWN;
        }

        @Override
        public boolean contains(double latitude, double longitude, DeadlineChecker deadline) {
            return Haversine.meters(centerLatitude, centerLongitude, latitude, longitude)
                    < radiusMeters;
        }
    }

    /** A box without its edges. If west is greater than east, the box crosses the antimeridian. */
    record Box(double north, double west, double south, double east) implements Region {
        @Override
        public Overlap overlap(GeoCell cell, DeadlineChecker deadline) {
            if (!isWithinEdges(cell.south(), cell.east(), cell.north(), cell.west()))
                return Overlap.NONE;
            return isWithinEdges(cell.north(), cell.west(), cell.south(), cell.east())
                    ? Overlap.FULL
                    : Overlap.UNKNOWN;
        }

        /** Compares each edge with a separate coordinate. */
        private boolean isWithinEdges(
                double forNorth, double forWest, double forSouth, double forEast) {
            return south < forSouth
                    && forNorth < north
                    && (west > east
                            ? west < forWest || forEast < east
                            : west < forWest && forEast < east);
        }

        @Override
        public boolean contains(double latitude, double longitude, DeadlineChecker deadline) {
            return isWithinEdges(latitude, longitude, latitude, longitude);
        }
    }

    record InPolygon(Polygon polygon) implements Region {
        @Override
        public Overlap overlap(GeoCell cell, DeadlineChecker deadline) {
            if (polygon.hasEdgeIn(cell, deadline)) return Overlap.UNKNOWN;
            return contains(cell.south(), cell.west(), deadline) ? Overlap.FULL : Overlap.NONE;
        }

        @Override
        public boolean contains(double latitude, double longitude, DeadlineChecker deadline) {
            return polygon.contains(latitude, longitude, deadline);
        }
    }

    /** Returns whether any element passes this test. Null passes no test. */
    default boolean matchesAny(List<@Nullable Object> elements, DeadlineChecker deadline) {
        for (Object element : elements) {
            if (element != null && matches(element, deadline)) return true;
        }
        return false;
    }
}
