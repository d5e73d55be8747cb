package io.lynse.coordinator.write;

import io.lynse.coordinator.routing.RowPartition.Part;
import io.lynse.model.request.RequestId;

import java.util.function.Supplier;

/** Assigns the id by which a group recognizes a retry of its part of a request. */
interface PartWriteIds {

    RequestId of(Part part);

    /**
     * Returns random write ids, for a request without an idempotency key.
     *
     * @param random supplies 16 random bytes
     */
    static PartWriteIds random(Supplier<byte[]> random) {
        return part -> new RequestId(random.get(), 0);
    }
}
