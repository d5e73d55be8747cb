package io.lynse.http.openapi;

import org.springframework.core.io.ClassPathResource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Reads the text resources of this package. */
final class PackageResource {

    private PackageResource() {}

    static String read(String name) {
        try {
            return new ClassPathResource(name, PackageResource.class)
                    .getContentAsString(StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot read " + name + " from the jar", failure);
        }
    }
}
