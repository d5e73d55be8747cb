package io.lynse.wire;

import io.lynse.error.ReasonCode;
import io.lynse.wire.v1.ErrorDetail;

import java.util.regex.Pattern;

/**
 * Supplies the reason codes that shards of release 0.4.0 and older do not send. Released texts
 * cannot change. Only a whole message matches, so a message that quotes a user's input does not.
 *
 * <p>Coordinators of those releases search for the same texts. Shards must keep their wording for
 * as long as such a coordinator can be in the cluster.
 */
final class LegacyReasonCodes {
    private static final String COSTLY_FILTER =
            "Invalid argument: the filter of this write takes too long to evaluate on its rows;"
                    + " simplify the filter, or send fewer ids per request";
    private static final Pattern TOO_FEW_MEMBERS =
            Pattern.compile(
                    "shard group .+ (active members,|cannot continue without it:)"
                            + " min_active_members is [0-9]+");
    private static final Pattern QUERY_PROTOCOL =
            Pattern.compile(
                    "the request uses log query protocol [0-9]+, and this node supports .+");

    private LegacyReasonCodes() {}

    static ReasonCode of(ErrorDetail detail) {
        if (detail.getInvalidArgument().getReason().equals(COSTLY_FILTER))
            return ReasonCode.COSTLY_FILTER;
        String reason = detail.getUnavailable().getReason();
        if (TOO_FEW_MEMBERS.matcher(reason).matches()) return ReasonCode.TOO_FEW_IN_SYNC_MEMBERS;
        return QUERY_PROTOCOL.matcher(reason).matches()
                ? ReasonCode.UNSUPPORTED_QUERY_PROTOCOL
                : ReasonCode.NONE;
    }
}
