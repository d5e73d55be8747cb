package io.lynse.engine.inverted.field;

import org.apache.lucene.util.BitUtil;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A cell of a quadtree over longitude and latitude. A point is indexed as the position of its
 * smallest cell on the Z-order curve, so the points of any cell are one range of codes. A code has
 * 52 bits, which a double holds exactly. The smallest cell is at most 60 cm wide.
 *
 * @param x the western edge, counted in smallest cells
 * @param y the southern edge, counted in smallest cells
 * @param side the number of smallest cells along an edge, a power of two
 */
public record GeoCell(int x, int y, int side) {

    private static final int LEVELS = 26;
    private static final int GRID = 1 << LEVELS;
    private static final double LATITUDE_MAX = 90;
    private static final double LONGITUDE_MAX = 180;

    /** Widens the edges by more than the rounding error of a point's position. */
    private static final double MARGIN_DEGREES = 1e-9;

    // Stored coordinates are not validated, and a point outside the grid can match a region.
    private static final long NOT_FINITE = -2;
    private static final long OUT_OF_RANGE = -1;

    public static final GeoCell WORLD = new GeoCell(0, 0, GRID);

    /** Returns the terms of the points that are in no cell. */
    public static TermRanges outsideGrid(FieldIndex index) {
        return index.numbers(NOT_FINITE, 0);
    }

    /** Returns the terms of all points with finite coordinates. */
    public static TermRanges finitePoints(FieldIndex index) {
        return index.numbers(OUT_OF_RANGE, (long) GRID * GRID);
    }

    /** Returns the terms of the points in this cell. */
    public TermRanges terms(FieldIndex index) {
        long first = BitUtil.interleave(x, y);
        return index.numbers(first, first + (long) side * side);
    }

    /** Splits a cell whose side is greater than 1. */
    public List<GeoCell> quarters() {
        int half = side / 2;
        return List.of(
                new GeoCell(x, y, half),
                new GeoCell(x + half, y, half),
                new GeoCell(x, y + half, half),
                new GeoCell(x + half, y + half, half));
    }

    public double west() {
        return degrees(x, LONGITUDE_MAX) - MARGIN_DEGREES;
    }

    public double east() {
        return degrees(x + side, LONGITUDE_MAX) + MARGIN_DEGREES;
    }

    public double south() {
        return degrees(y, LATITUDE_MAX) - MARGIN_DEGREES;
    }

    public double north() {
        return degrees(y + side, LATITUDE_MAX) + MARGIN_DEGREES;
    }

    /** Returns the codes of the elements that are points. */
    static List<@Nullable Object> codes(List<@Nullable Object> elements) {
        var codes = new ArrayList<@Nullable Object>(elements.size());
        for (Object element : elements) {
            if (element instanceof Map<?, ?> point
                    && point.get("lat") instanceof Number latitude
                    && point.get("lon") instanceof Number longitude) {
                codes.add(code(latitude.doubleValue(), longitude.doubleValue()));
            }
        }
        return codes;
    }

    private static long code(double latitude, double longitude) {
        if (!Double.isFinite(latitude) || !Double.isFinite(longitude)) return NOT_FINITE;
        if (Math.abs(latitude) > LATITUDE_MAX || Math.abs(longitude) > LONGITUDE_MAX)
            return OUT_OF_RANGE;
        return BitUtil.interleave(
                position(longitude, LONGITUDE_MAX), position(latitude, LATITUDE_MAX));
    }

    private static int position(double degrees, double max) {
        return Math.min(GRID - 1, (int) ((degrees + max) / (2 * max) * GRID));
    }

    private static double degrees(int position, double max) {
        return 2 * max * position / GRID - max;
    }
}
