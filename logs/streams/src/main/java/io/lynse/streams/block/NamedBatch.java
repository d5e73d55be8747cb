package io.lynse.streams.block;

import io.lynse.events.model.EventBatch;

import java.nio.ByteBuffer;

/**
 * The events of one stream in an entry. The batch is not empty.
 *
 * @param ids one {@link io.lynse.events.model.EventId} for each event, or empty if no event has an
 *     id
 */
public record NamedBatch(String stream, EventBatch batch, ByteBuffer ids) {}
