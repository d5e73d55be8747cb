package io.lynse.streams.segment;

import io.airlift.compress.v3.Compressor;
import io.airlift.compress.v3.Decompressor;
import io.airlift.compress.v3.zstd.ZstdJavaCompressor;
import io.airlift.compress.v3.zstd.ZstdJavaDecompressor;
import io.airlift.compress.v3.zstd.ZstdNativeCompressor;
import io.airlift.compress.v3.zstd.ZstdNativeDecompressor;
import io.lynse.error.IoErrors;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Provides the native Zstandard codec, or the Java one if the library cannot be loaded. Each reads
 * the frames of the other. The first use loads the library. A returned codec is not thread-safe.
 */
final class Zstandard {
    private static final Logger log = LoggerFactory.getLogger(Zstandard.class);

    /** The directory into which aircompressor extracts its library. */
    private static final String DIRECTORY_PROPERTY = "aircompressor.tmpdir";

    static final boolean IS_NATIVE = load();

    private Zstandard() {}

    static Compressor compressor() {
        return IS_NATIVE ? new ZstdNativeCompressor() : new ZstdJavaCompressor();
    }

    static Decompressor decompressor() {
        return IS_NATIVE ? new ZstdNativeDecompressor() : new ZstdJavaDecompressor();
    }

    /** Deletes the extracted library at once, because a killed process would leave it behind. */
    private static boolean load() {
        String failure;
        try {
            Path directory = Files.createTempDirectory("lynse-zstd-");
            try {
                System.setProperty(DIRECTORY_PROPERTY, directory.toString());
                var _ = new ZstdNativeDecompressor();
                return true;
            } finally {
                deleteQuietly(directory);
            }
        } catch (IllegalStateException notLoaded) {
            failure = String.valueOf(notLoaded.getCause());
        } catch (IOException notWritten) {
            failure = IoErrors.describe(notWritten);
        } catch (LinkageError notLoaded) {
            failure = notLoaded.toString();
        }
        log.atWarn()
                .addKeyValue("reason", failure)
                .log(
                        "cannot load the native Zstandard library; using the slower Java codec. The"
                                + " temporary directory must allow writing and executing");
        return false;
    }

    private static void deleteQuietly(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) Files.delete(file);
            Files.delete(directory);
        } catch (IOException failure) {
            log.atWarn()
                    .addKeyValue("path", directory)
                    .setCause(failure)
                    .log("failed to delete a temporary directory");
        }
    }
}
