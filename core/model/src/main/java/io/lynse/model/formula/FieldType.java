package io.lynse.model.formula;

import io.lynse.model.field.Haversine;
import io.lynse.model.field.Timestamp;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/** How a formula turns the value of a field into a number. */
public sealed interface FieldType {

    /** Returns the number, or null if the value has another type. */
    @Nullable Double convert(@Nullable Object value);

    /** Returns the name of the type in error messages. */
    String description();

    record Numeric() implements FieldType {
        @Override
        public @Nullable Double convert(@Nullable Object value) {
            return value instanceof Number number ? number.doubleValue() : null;
        }

        @Override
        public String description() {
            return "number";
        }
    }

    /** A string with a date or a time, as seconds since 1970. The precision is a microsecond. */
    record Datetime() implements FieldType {
        @Override
        public @Nullable Double convert(@Nullable Object value) {
            Timestamp time = value instanceof String text ? Timestamp.parse(text) : null;
            return time == null ? null : seconds(time);
        }

        static double seconds(Timestamp time) {
            return time.epochMicros() / 1e6;
        }

        @Override
        public String description() {
            return "datetime";
        }
    }

    /** An object with {@code lat} and {@code lon}, as its distance in meters from an origin. */
    record DistanceFrom(double latitude, double longitude) implements FieldType {
        public DistanceFrom {
            if (!isOnEarth(latitude, longitude)) {
                throw Formula.invalid(
                        "the origin of a geo_distance needs a lat from -90 to 90 and a lon from"
                                + " -180 to 180");
            }
        }

        @Override
        public @Nullable Double convert(@Nullable Object value) {
            return value instanceof Map<?, ?> point
                            && point.get("lat") instanceof Number lat
                            && point.get("lon") instanceof Number lon
                            && isOnEarth(lat.doubleValue(), lon.doubleValue())
                    ? Haversine.meters(latitude, longitude, lat.doubleValue(), lon.doubleValue())
                    : null;
        }

        private static boolean isOnEarth(double latitude, double longitude) {
            return Math.abs(latitude) <= 90 && Math.abs(longitude) <= 180;
        }

        @Override
        public String description() {
            return "geo point";
        }
    }
}
