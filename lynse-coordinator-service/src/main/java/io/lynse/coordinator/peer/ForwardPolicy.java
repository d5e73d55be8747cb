package io.lynse.coordinator.peer;

import io.lynse.coordinator.lease.LeaseStatus;
import io.lynse.error.LynseError;
import io.lynse.http.routetable.RouteMatch;
import io.lynse.http.routetable.Trait;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/** Decides whether a request is handled locally or forwarded to the leader. */
public final class ForwardPolicy {

    /** The header that marks a forwarded request. A standby never forwards such a request again. */
    public static final String PROXIED = "X-Lynse-Coordinator-Proxy";

    /**
     * The value of {@link #PROXIED} in the response of a coordinator that did not execute a
     * forwarded request.
     */
    public static final String NOT_EXECUTED = "not done";

    /**
     * The response header with the meta epoch of the leader's image after it executed a forwarded
     * request.
     */
    public static final String META_EPOCH = "X-Lynse-Meta-Epoch";

    public static final LynseError CANNOT_PROXY =
            new LynseError.Unavailable(
                    "coordinator is standby and cannot proxy this request", Duration.ofSeconds(1));

    public static final Duration LONG_TIMEOUT = Duration.ofHours(24);

    private ForwardPolicy() {}

    public sealed interface Decision {
        record HandleLocally() implements Decision {}

        record Forward(String uri) implements Decision {}

        record Reject(LynseError error) implements Decision {}

        /** There is no leader now, but there may be one soon. */
        record NoLeader() implements Decision {}
    }

    /** Returns how long to wait for the leader's response. */
    public static Duration timeout(RouteMatch route, Duration requestTimeout) {
        return route.has(Trait.LONG_RUNNING) ? LONG_TIMEOUT : requestTimeout;
    }

    /**
     * Decides what to do with a control request.
     *
     * @param self this coordinator's address
     * @param isLeader whether this coordinator is the leader
     * @param leader the holder of the current lease, or null if there is none
     * @param proxied whether another coordinator forwarded the request
     */
    public static Decision decide(
            String self, boolean isLeader, LeaseStatus.@Nullable Leader leader, boolean proxied) {
        if (isLeader) return new Decision.HandleLocally();
        if (proxied) return new Decision.Reject(CANNOT_PROXY);
        // This coordinator's own lease has expired, or the leader has not announced its address
        // yet.
        if (leader == null || leader.self() || leader.uri().isEmpty()) {
            return new Decision.NoLeader();
        }
        // If two coordinators share an address, the request would loop back here.
        return leader.uri().equals(self)
                ? new Decision.Reject(CANNOT_PROXY)
                : new Decision.Forward(leader.uri());
    }
}
