/** Uploads the cluster image to the object store. */
@NullMarked
package io.lynse.coordinator.upload;

import org.jspecify.annotations.NullMarked;
