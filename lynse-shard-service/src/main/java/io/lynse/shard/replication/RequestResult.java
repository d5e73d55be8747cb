package io.lynse.shard.replication;

import io.lynse.error.LynseError;
import io.lynse.model.cluster.Lsn;

/** The result of a client request, which is either definite or explicitly unknown. */
public sealed interface RequestResult {

    /** The entry is committed and applied. */
    record Written(Lsn lsn, Outcome outcome) implements RequestResult {}

    /** The entry was appended but is not known to be committed. It may still take effect. */
    record Unknown(String reason) implements RequestResult {}

    /**
     * The entry was not appended and will never take effect. Also the result of a read that is not
     * served here.
     */
    record Rejected(LynseError error) implements RequestResult {}

    /** All entries up to {@code applied} may be read now. */
    record Readable(Lsn applied) implements RequestResult {}
}
