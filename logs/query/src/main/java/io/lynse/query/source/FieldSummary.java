package io.lynse.query.source;

import io.lynse.events.model.FieldType;

/** The number of events that have a field with a given type. */
public record FieldSummary(String name, FieldType type, long count) {}
