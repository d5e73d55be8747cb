package io.lynse.query.logql.template.time;

import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/** A time in a zone. Unlike an {@link Instant}, it can have any 64-bit number of seconds. */
public record GoTime(long epochSeconds, int nanos, Zone zone) {
    /** The start of the year 1, which is the result of a failed parse. */
    public static final GoTime ZERO = new GoTime(-62_135_596_800L, 0, Zone.UTC);

    static final long SECOND_NANOS = 1_000_000_000;
    static final int DAY_SECONDS = 86_400;

    /** The calendar repeats after 400 years. */
    private static final long CYCLE_YEARS = 400;

    private static final long CYCLE_SECONDS = 146_097L * DAY_SECONDS;

    public static GoTime of(Instant instant) {
        return new GoTime(instant.getEpochSecond(), instant.getNano(), Zone.LOCAL);
    }

    public static GoTime ofSeconds(long epochSeconds) {
        return new GoTime(epochSeconds, 0, Zone.LOCAL);
    }

    public static GoTime ofNanos(long epochNanos) {
        return ofSeconds(0).plusNanos(epochNanos);
    }

    public GoTime in(Zone other) {
        return new GoTime(epochSeconds, nanos, other);
    }

    /** Returns the time since 1970 in a unit of at most one second. An overflow wraps around. */
    public long sinceEpoch(long unitNanos) {
        return epochSeconds * (SECOND_NANOS / unitNanos) + nanos / unitNanos;
    }

    public int offsetSeconds() {
        return zone.offsetSeconds(epochSeconds);
    }

    public boolean isDaylightSaving() {
        return zone.isDaylightSaving(epochSeconds);
    }

    /** Returns the wall clock. Its year is right only modulo 400, so use {@link #year}. */
    public LocalDateTime wallClock() {
        return LocalDateTime.ofEpochSecond(
                Math.floorMod(epochSeconds + offsetSeconds(), CYCLE_SECONDS),
                nanos,
                ZoneOffset.UTC);
    }

    public long year() {
        return wallClock().getYear()
                + CYCLE_YEARS * Math.floorDiv(epochSeconds + offsetSeconds(), CYCLE_SECONDS);
    }

    public int compareInstants(GoTime other) {
        int bySeconds = Long.compare(epochSeconds, other.epochSeconds);
        return bySeconds != 0 ? bySeconds : Integer.signum(nanos - other.nanos);
    }

    public GoTime plusNanos(long duration) {
        long sum = nanos + Math.floorMod(duration, SECOND_NANOS);
        return new GoTime(
                epochSeconds + Math.floorDiv(duration, SECOND_NANOS) + sum / SECOND_NANOS,
                (int) (sum % SECOND_NANOS),
                zone);
    }

    /** Adds to the calendar date. A day beyond the end of a month continues in the next month. */
    public GoTime plusDate(long years, long months, long days) {
        LocalDateTime wall = wallClock();
        long month = wall.getMonthValue() - 1 + months;
        long year = year() + years + Math.floorDiv(month, 12);
        LocalDate first =
                LocalDate.of(
                        (int) Math.floorMod(year, CYCLE_YEARS), Math.floorMod(month, 12) + 1, 1);
        long wallSeconds =
                Math.floorDiv(year, CYCLE_YEARS) * CYCLE_SECONDS
                        + (first.toEpochDay() + wall.getDayOfMonth() - 1 + days) * DAY_SECONDS
                        + wall.toLocalTime().toSecondOfDay();
        return new GoTime(zone.epochSeconds(wallSeconds), nanos, zone);
    }

    /** Returns the difference, or the nearest 64-bit number. */
    public long nanosSince(GoTime other) {
        BigInteger difference = exactNanos().subtract(other.exactNanos());
        if (difference.bitLength() < Long.SIZE) return difference.longValue();
        return difference.signum() < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
    }

    /** Rounds down to a multiple of the unit since {@link #ZERO}. */
    public GoTime truncate(long unitNanos) {
        return unitNanos <= 0 ? this : plusNanos(-remainder(unitNanos));
    }

    /** Rounds half up to a multiple of the unit since {@link #ZERO}. */
    public GoTime round(long unitNanos) {
        if (unitNanos <= 0) return this;
        long remainder = remainder(unitNanos);
        return plusNanos(remainder < unitNanos - remainder ? -remainder : unitNanos - remainder);
    }

    private long remainder(long unitNanos) {
        return exactNanos()
                .subtract(ZERO.exactNanos())
                .mod(BigInteger.valueOf(unitNanos))
                .longValue();
    }

    private BigInteger exactNanos() {
        return BigInteger.valueOf(epochSeconds)
                .multiply(BigInteger.valueOf(SECOND_NANOS))
                .add(BigInteger.valueOf(nanos));
    }

    @Override
    public String toString() {
        var text = new StringBuilder();
        TimeFormatter.format(this, "2006-01-02 15:04:05.999999999 -0700 MST", text::append);
        return text.toString();
    }
}
