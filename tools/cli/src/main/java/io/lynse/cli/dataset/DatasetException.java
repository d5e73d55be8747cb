package io.lynse.cli.dataset;

import java.nio.file.Path;

/**
 * Thrown when a dataset is incomplete or malformed. The message names the file and the expected
 * format.
 */
public final class DatasetException extends RuntimeException {

    DatasetException(Path file, String problem) {
        super(file + ": " + problem);
    }
}
