package io.lynse.snapshots;

import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The files of one collection in a snapshot or an export. Invalid files cause InvalidArgument. */
interface CollectionSource {
    CollectionDefinition definition();

    long rowCount();

    /** Reads all files, and checks everything that a load relies on. */
    void verify(BackendCalls calls);

    /** Passes each row to the consumer, in insertion order. */
    void readRows(Consumer<PortableRow> consumer);

    /** Passes the key and content of each blob to the consumer. */
    void readBlobs(BiConsumer<String, byte[]> consumer);
}
