package io.lynse.streams.block;

import io.lynse.query.event.EventBatch;

import java.nio.ByteBuffer;

/**
 * The events of one stream in an entry. The batch is not empty.
 *
 * @param ids one {@link io.lynse.query.event.EventId} for each event, or empty if no event has an
 *     id
 */
public record NamedBatch(String stream, EventBatch batch, ByteBuffer ids) {}
