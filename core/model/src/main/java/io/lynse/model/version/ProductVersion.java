package io.lynse.model.version;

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

    /**
     * Returns the message for stored data of a newer release.
     *
     * @param subject the data, such as "the catalog /data/catalog"
     * @param format the version in the file, which distinguishes a newer format from corruption
     */
    public static String cannotRead(String subject, int format) {
        return subject
                + " cannot be read by Lynse "
                + number()
                + "; run the newer version of Lynse that wrote it (file version "
                + format
                + ")";
    }
}
