package io.lynse.query.execution;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Set;

/**
 * A {@link ShardRequest} that may allow the shard to skip lost blocks.
 *
 * <p>The permission is a list of blocks after the encoded request. Release 0.4.0 never sends it,
 * and so never receives a partial response. A shard of that release ignores it, and fails as a
 * whole.
 *
 * @param skippedBlocks the first sequence numbers of the blocks that earlier pages have skipped, or
 *     null if the response must be complete
 */
record PartialRequest(ShardRequest request, @Nullable Set<Long> skippedBlocks) {
    byte[] encode() {
        if (skippedBlocks == null) return request.encode();
        ValueOutput out =
                new ValueOutput().append(request.encode()).writeLong(skippedBlocks.size());
        skippedBlocks.forEach(out::writeLong);
        return out.take();
    }

    /**
     * Reads a request with or without the permission. Throws InvalidArgument for malformed bytes.
     */
    static PartialRequest decode(byte[] bytes) {
        var in = new ValueInput(bytes);
        ShardRequest request = ShardRequest.read(in);
        if (in.position() == in.length()) return new PartialRequest(request, null);
        try {
            var skipped = new HashSet<Long>();
            for (int left = in.readCount(); left > 0; left--) skipped.add(in.readLong());
            return new PartialRequest(request, skipped);
        } catch (IllegalArgumentException malformed) {
            throw new LynseException(
                    LynseError.invalid("request", String.valueOf(malformed.getMessage())),
                    malformed);
        }
    }

    /** Returns the scope, or null for a kind of request that never skips blocks. */
    ShardRequest.@Nullable Scope scope() {
        if (request instanceof ShardRequest.Page page) return page.scope();
        if (request instanceof ShardRequest.Groups groups) return groups.scope();
        return request instanceof ShardRequest.Aggregate aggregate ? aggregate.scope() : null;
    }
}
