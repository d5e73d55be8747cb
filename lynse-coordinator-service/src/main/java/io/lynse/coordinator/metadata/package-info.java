/**
 * The coordinator's side of the cluster metadata: discovers the metadata owners, follows and caches
 * the image, proposes commands, replaces lost owners, and recovers the metadata from the cache.
 */
@NullMarked
package io.lynse.coordinator.metadata;

import org.jspecify.annotations.NullMarked;
