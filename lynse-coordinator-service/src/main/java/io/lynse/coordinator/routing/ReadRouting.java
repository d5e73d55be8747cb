package io.lynse.coordinator.routing;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.request.ReadContext.From;

import org.jspecify.annotations.Nullable;

import java.util.function.Predicate;

/**
 * What a coordinator needs to spread its reads.
 *
 * @param byDefault applies to a request without {@code read_from}
 * @param isLocal tests by its address whether a member runs in this process
 */
public record ReadRouting(From byDefault, Predicate<String> isLocal, Readiness readiness) {

    /** Spreads reads over all responsive members, none of which is local. */
    public static final ReadRouting EVERY_MEMBER =
            new ReadRouting(From.ANY, _ -> false, (_, _, _) -> true);

    /** The results of the latest probes. */
    public interface Readiness {
        /**
         * Returns whether a member is expected to serve a read promptly. Does not block.
         *
         * @param index the collection whose vector index the read needs, or null
         */
        boolean isReady(ShardGroupImage group, MemberImage member, @Nullable CollectionId index);
    }
}
