package io.lynse.model;

import java.util.Objects;

/** The version of this build. */
public final class ProductVersion {

    private ProductVersion() {}

    /** Returns the output of {@code --version}. The number comes from the jar's manifest. */
    public static String line() {
        String version = ProductVersion.class.getPackage().getImplementationVersion();
        return "lynse " + Objects.requireNonNullElse(version, "(development build)");
    }
}
