package io.lynse.engine.derived.container;

import java.nio.file.Path;

/**
 * An index was deleted or found corrupt during a read. The read can be repeated without the index.
 */
public final class IndexUnavailableException extends RuntimeException {

    private static final long serialVersionUID = 1;

    IndexUnavailableException(Path path) {
        super("an index in " + path + " was deleted or is corrupt");
    }
}
