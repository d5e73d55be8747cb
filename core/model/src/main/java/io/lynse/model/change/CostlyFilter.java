package io.lynse.model.change;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.error.ReasonCode;
import io.lynse.model.row.Ids;

import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * The refusal of a write whose filter would delay other writes. Every member evaluates the filter
 * when it applies the write, and cannot stop early. A write that need not be atomic can be repeated
 * in smaller parts.
 */
public final class CostlyFilter {

    private CostlyFilter() {}

    public static LynseException refusal() {
        return new LynseException(
                new LynseError.InvalidArgument(
                        "where",
                        "Invalid argument: the filter of this write takes too long to evaluate on"
                                + " its rows; simplify the filter, or send fewer ids per request",
                        ReasonCode.COSTLY_FILTER));
    }

    /** Returns whether an error is the {@link #refusal} of all or some shard groups. */
    public static boolean isRefusal(LynseError error) {
        boolean refused =
                error instanceof LynseError.InvalidArgument
                        || (error instanceof LynseError.PartialWrite partial
                                && partial.unknown().isEmpty());
        return refused && error.code() == ReasonCode.COSTLY_FILTER;
    }

    /**
     * Writes rows, and halves them for as long as the write is refused.
     *
     * @param write returns the number of changed rows. It must be idempotent, unless its rows
     *     belong to one shard group.
     * @return the sum of the results of the writes that succeeded
     * @throws LynseException OutcomeUnknown if a write fails after another one has changed rows
     */
    public static long writeInParts(Ids ids, ToLongFunction<Ids> write) {
        var parts = new Parts(write);
        try {
            parts.write(ids);
            return parts.changed;
        } catch (LynseException failed) {
            // Most errors promise that nothing was written.
            if (parts.changed == 0 && !parts.wroteSome) throw failed;
            throw new LynseException(
                    new LynseError.OutcomeUnknown(
                            "The write stopped after a part of its rows. Cause: "
                                    + failed.error().message(),
                            failed.error().code()),
                    failed);
        }
    }

    private static final class Parts {
        private final ToLongFunction<Ids> write;
        private long changed;
        private boolean wroteSome;

        Parts(ToLongFunction<Ids> write) {
            this.write = write;
        }

        void write(Ids ids) {
            try {
                changed += write.applyAsLong(ids);
            } catch (LynseException failed) {
                if (ids.size() < 2 || !isRefusal(failed.error())) throw failed;
                wroteSome |= failed.error() instanceof LynseError.PartialWrite;
                int half = ids.size() / 2;
                write(ids.pick(IntStream.range(0, half).toArray()));
                write(ids.pick(IntStream.range(half, ids.size()).toArray()));
            }
        }
    }
}
