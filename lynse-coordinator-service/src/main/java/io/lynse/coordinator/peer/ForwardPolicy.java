package io.lynse.coordinator.peer;

import io.lynse.coordinator.lease.LeaseStatus;
import io.lynse.error.LynseError;
import io.lynse.http.route.ClusterCommandPath;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Set;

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

    /**
     * The routes that create, drop or alter. Any coordinator serves the other data routes from its
     * own image.
     */
    private static final Set<String> CONTROL_PATHS =
            Set.of(
                    "/create_database",
                    "/drop_database",
                    "/delete_database",
                    "/required_collection",
                    "/drop_collection",
                    "/update_collection_description",
                    "/update_description",
                    "/build_index",
                    "/remove_index",
                    "/create_vector_field",
                    "/build_vector_field_index",
                    "/remove_vector_field_index");

    /**
     * The routes that read or write files. Only the leader can create the collections of a restore,
     * so the leader also writes the files.
     */
    private static final Set<String> SNAPSHOT_PATHS =
            Set.of(
                    "/snapshot_collection",
                    "/restore_collection",
                    "/export_collection",
                    "/import_collection",
                    "/snapshot_database",
                    "/restore_database");

    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofHours(24);

    private ForwardPolicy() {}

    public sealed interface Decision {
        record HandleLocally() implements Decision {}

        record Forward(String uri) implements Decision {}

        record Reject(LynseError error) implements Decision {}

        /** There is no leader now, but there may be one soon. */
        record NoLeader() implements Decision {}
    }

    /**
     * Returns whether only the leader may execute requests for this path.
     *
     * @param path the raw request path
     */
    public static boolean isControl(String path) {
        return CONTROL_PATHS.contains(path)
                || SNAPSHOT_PATHS.contains(path)
                || ClusterCommandPath.matches(path);
    }

    /**
     * Returns how long to wait for the leader's response. The duration of a snapshot or a restore
     * depends on the size of the data, so the request timeout applies only to each of its steps.
     */
    public static Duration timeout(String path, Duration requestTimeout) {
        return SNAPSHOT_PATHS.contains(path) ? SNAPSHOT_TIMEOUT : requestTimeout;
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
