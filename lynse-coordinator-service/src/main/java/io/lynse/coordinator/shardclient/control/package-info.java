/** The calls that probe nodes and access the metadata, and the reports that they return. */
@NullMarked
package io.lynse.coordinator.shardclient.control;

import org.jspecify.annotations.NullMarked;
