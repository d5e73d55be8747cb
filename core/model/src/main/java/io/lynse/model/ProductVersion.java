package io.lynse.model;

import java.util.Objects;

/** The version of this build. */
public final class ProductVersion {

    private ProductVersion() {}

    /** Returns the output of {@code --version}. */
    public static String line() {
        return "lynse " + number();
    }

    /** Returns the version number from the jar's manifest. */
    public static String number() {
        String version = ProductVersion.class.getPackage().getImplementationVersion();
        return Objects.requireNonNullElse(version, "(development build)");
    }
}
