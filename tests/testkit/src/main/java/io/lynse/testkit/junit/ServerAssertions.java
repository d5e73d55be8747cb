package io.lynse.testkit.junit;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Fails a test class if an assertion failed in one of its processes. A server logs such a failure
 * and recovers, so the test itself may notice nothing.
 */
public final class ServerAssertions implements AfterAllCallback {
    private static final AtomicReference<String> FIRST_FAILURE = new AtomicReference<>("");

    /** Searches the output of a process that has exited. */
    public static void collect(Path output) {
        if (!Files.exists(output)) return;
        // A killed process can leave an incomplete UTF-8 sequence.
        try (Stream<String> lines = Files.lines(output, StandardCharsets.ISO_8859_1)) {
            lines.filter(line -> line.contains(AssertionError.class.getName()))
                    .findFirst()
                    .ifPresent(line ->
                            FIRST_FAILURE.updateAndGet(
                                    first -> first.isEmpty() ? output + ": " + line : first));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static void check() {
        String failure = FIRST_FAILURE.getAndSet("");
        if (!failure.isEmpty()) throw new AssertionError("an assertion failed in " + failure);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        check();
    }
}
