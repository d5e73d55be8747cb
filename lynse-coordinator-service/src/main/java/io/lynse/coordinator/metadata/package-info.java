/** Follows the cluster metadata and proposes changes to the metadata owners. */
@NullMarked
package io.lynse.coordinator.metadata;

import org.jspecify.annotations.NullMarked;
