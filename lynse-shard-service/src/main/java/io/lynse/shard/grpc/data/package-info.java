/** Handles the calls that read and write the data of a member. */
@NullMarked
package io.lynse.shard.grpc.data;

import org.jspecify.annotations.NullMarked;
