/**
 * Commits database and collection changes to the metadata, and reconciles each primary's catalog
 * with it.
 */
@NullMarked
package io.lynse.coordinator.collection;

import org.jspecify.annotations.NullMarked;
