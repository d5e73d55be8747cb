package io.lynse.query.execution;

import io.lynse.query.source.EventChunk;

import java.util.List;
import java.util.function.Consumer;

/**
 * The work of one thread on some chunks of a segment.
 *
 * @param chunks at least one; the scan fetches them ahead
 * @param action receives the state of the thread, and opens the chunks
 */
record ScanTask<W>(List<EventChunk> chunks, Consumer<W> action) {}
