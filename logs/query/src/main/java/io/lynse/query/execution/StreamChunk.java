package io.lynse.query.execution;

import io.lynse.query.source.EventChunk;

/** A chunk with the name of its stream. */
record StreamChunk(String stream, EventChunk chunk) {}
