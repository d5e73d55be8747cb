package io.lynse.model.field;

/**
 * The great-circle distance on a spherical Earth. Log entries contain filters that use it, so a
 * result must be the same on every machine and in every release.
 */
public final class Haversine {
    /** The mean radius of the GRS 80 ellipsoid. */
    private static final double EARTH_RADIUS_METERS = 6_371_008.8;

    private Haversine() {}

    /** Returns the distance between two points that are given in degrees. */
    public static double meters(
            double fromLatitude, double fromLongitude, double latitude, double longitude) {
        double northward = StrictMath.sin(StrictMath.toRadians(latitude - fromLatitude) / 2);
        double eastward = StrictMath.sin(StrictMath.toRadians(longitude - fromLongitude) / 2);
        double haversine =
                northward * northward
                        + StrictMath.cos(StrictMath.toRadians(fromLatitude))
                                * StrictMath.cos(StrictMath.toRadians(latitude))
                                * (eastward * eastward);
        double angle = 2 * StrictMath.asin(StrictMath.sqrt(Math.clamp(haversine, 0.0, 1.0)));
        return EARTH_RADIUS_METERS * angle;
    }
}
