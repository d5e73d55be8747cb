package io.lynse.engine.filter.evaluation;

import io.lynse.engine.inverted.field.GeoCell;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A polygon with holes in the plane of longitude and latitude. A point on an edge is outside. The
 * test uses the winding number and exact orientations, so rounding never changes a result.
 */
public record Polygon(Ring exterior, List<Ring> holes) {

    private static final int EDGE_STEPS = 2;
    private static final int EXACT_STEPS = 4_096;

    /** Exceeds the relative rounding error of a determinant, which is below 4e-16. */
    private static final double RELATIVE_ERROR_MAX = 1e-15;

    private enum Location {
        INSIDE,
        ON_EDGE,
        OUTSIDE
    }

    boolean contains(double latitude, double longitude, DeadlineChecker deadline) {
        if (exterior.locate(longitude, latitude, deadline) != Location.INSIDE) return false;
        for (Ring hole : holes) {
            if (hole.locate(longitude, latitude, deadline) != Location.OUTSIDE) return false;
        }
        return true;
    }

    /** Returns whether an edge touches a cell. Otherwise the cell is entirely inside or outside. */
    boolean hasEdgeIn(GeoCell cell, DeadlineChecker deadline) {
        return exterior.hasEdgeIn(cell, deadline)
                || holes.stream().anyMatch(hole -> hole.hasEdgeIn(cell, deadline));
    }

    /** A closed line. The last point is connected to the first. */
    public static final class Ring {
        private static final int POINTS_MIN = 3;
        private static final int POINTS_MAX = 100_000;
        private static final int POINT_CHARS_MAX = 128;
        private static final int LATITUDE_MAX = 90;
        private static final int LONGITUDE_MAX = 180;
        private static final Pattern SPACE = Pattern.compile("\\s+");

        public static final String SYNTAX =
                "%d to %d points such as '52.5 13.4, 48.1 11.6, 50.9 7', each with a latitude and a longitude"
                        .formatted(POINTS_MIN, POINTS_MAX);

        private final double[] xs;
        private final double[] ys;
        private final double west;
        private final double east;
        private final double south;
        private final double north;

        private Ring(double[] xs, double[] ys) {
            this.xs = xs;
            this.ys = ys;
            west = Arrays.stream(xs).min().orElseThrow();
            east = Arrays.stream(xs).max().orElseThrow();
            south = Arrays.stream(ys).min().orElseThrow();
            north = Arrays.stream(ys).max().orElseThrow();
        }

        /** Returns null if the text does not have the {@link #SYNTAX}. */
        public static @Nullable Ring parse(String text) {
            String[] points = text.split(",", POINTS_MAX + 1);
            if (points.length < POINTS_MIN || points.length > POINTS_MAX) return null;
            var xs = new double[points.length];
            var ys = new double[points.length];
            for (int i = 0; i < points.length; i++) {
                String point = points[i].trim();
                if (point.length() > POINT_CHARS_MAX) return null;
                String[] degrees = SPACE.split(point, -1);
                if (degrees.length != 2
                        || !(Numbers.parse(degrees[0]) instanceof Number latitude)
                        || !(Numbers.parse(degrees[1]) instanceof Number longitude)) return null;
                ys[i] = latitude.doubleValue();
                xs[i] = longitude.doubleValue();
                if (Math.abs(ys[i]) > LATITUDE_MAX || Math.abs(xs[i]) > LONGITUDE_MAX) return null;
            }
            return new Ring(xs, ys);
        }

        private boolean hasEdgeIn(GeoCell cell, DeadlineChecker deadline) {
            double left = cell.west();
            double right = cell.east();
            double bottom = cell.south();
            double top = cell.north();
            deadline.spend(EDGE_STEPS);
            if (east < left || west > right || north < bottom || south > top) return false;
            deadline.spend((long) EDGE_STEPS * xs.length);
            for (int from = xs.length - 1, to = 0; to < xs.length; from = to++) {
                if (Math.max(xs[from], xs[to]) < left
                        || Math.min(xs[from], xs[to]) > right
                        || Math.max(ys[from], ys[to]) < bottom
                        || Math.min(ys[from], ys[to]) > top) continue;
                int side = side(from, to, left, bottom, deadline);
                if (side == 0
                        || side != side(from, to, left, top, deadline)
                        || side != side(from, to, right, bottom, deadline)
                        || side != side(from, to, right, top, deadline)) return true;
            }
            return false;
        }

        private Location locate(double x, double y, DeadlineChecker deadline) {
            deadline.spend(EDGE_STEPS);
            if (!(x >= west && x <= east && y >= south && y <= north)) return Location.OUTSIDE;
            deadline.spend((long) EDGE_STEPS * xs.length);
            int winding = 0;
            for (int from = xs.length - 1, to = 0; to < xs.length; from = to++) {
                if (y < Math.min(ys[from], ys[to]) || y > Math.max(ys[from], ys[to])) continue;
                int side = side(from, to, x, y, deadline);
                if (side == 0 && x >= Math.min(xs[from], xs[to]) && x <= Math.max(xs[from], xs[to]))
                    return Location.ON_EDGE;
                // An edge includes its lower end only, so a ray through a corner counts once.
                if (side > 0 && ys[to] > y) winding++;
                if (side < 0 && ys[from] > y) winding--;
            }
            return winding == 0 ? Location.OUTSIDE : Location.INSIDE;
        }

        /** Returns 1 if a point is left of an edge, -1 if it is right of it, and otherwise 0. */
        private int side(int from, int to, double x, double y, DeadlineChecker deadline) {
            double first = (xs[from] - x) * (ys[to] - y);
            double second = (ys[from] - y) * (xs[to] - x);
            double error =
                    RELATIVE_ERROR_MAX * (Math.abs(first) + Math.abs(second)) + Double.MIN_NORMAL;
            if (Math.abs(first - second) > error) return first > second ? 1 : -1;
            deadline.spend(EXACT_STEPS);
            return difference(xs[from], x)
                    .multiply(difference(ys[to], y))
                    .compareTo(difference(ys[from], y).multiply(difference(xs[to], x)));
        }

        private static BigDecimal difference(double a, double b) {
            return new BigDecimal(a).subtract(new BigDecimal(b));
        }
    }
}
