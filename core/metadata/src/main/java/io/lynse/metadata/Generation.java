package io.lynse.metadata;

import io.lynse.model.collection.CollectionId;

/** One stored copy of a collection. Its routing never changes, so its id versions the routing. */
public record Generation(CollectionId id, BucketTable table) {}
