package io.lynse.tests.processes.api;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A request body that is too large to keep in memory. Its pieces are generated while it is sent.
 *
 * @param size the total size in bytes
 * @param pieces supplies a new stream of all pieces on each call
 */
record StreamedBody(String contentType, long size, Supplier<Stream<byte[]>> pieces) {

    InputStream open() {
        Iterator<byte[]> remaining = pieces.get().iterator();
        return new SequenceInputStream(
                new Enumeration<>() {
                    @Override
                    public boolean hasMoreElements() {
                        return remaining.hasNext();
                    }

                    @Override
                    public InputStream nextElement() {
                        return new ByteArrayInputStream(remaining.next());
                    }
                });
    }
}
