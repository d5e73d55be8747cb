package io.lynse.engine.collection;

import java.io.IOException;

/**
 * An I/O error while reading a memory-mapped file. The JVM reports it as an {@link InternalError},
 * and this wrapper lets callers handle it like any other I/O error.
 */
final class MappedReadException extends IOException {

    MappedReadException(InternalError cause) {
        super("I/O error while reading a memory-mapped collection file", cause);
    }
}
