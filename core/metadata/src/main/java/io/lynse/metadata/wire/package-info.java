/**
 * Protobuf encodings of the cluster image, commands and changes, for the metadata log, Raft
 * snapshots, and updates sent to followers.
 */
@NullMarked
package io.lynse.metadata.wire;

import org.jspecify.annotations.NullMarked;
