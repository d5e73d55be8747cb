/** What all calls share: channels, keys, deadlines, fences, chunks and flow control. */
@NullMarked
package io.lynse.shard.grpc.transport;

import org.jspecify.annotations.NullMarked;
