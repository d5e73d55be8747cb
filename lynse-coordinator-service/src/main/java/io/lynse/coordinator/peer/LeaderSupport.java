package io.lynse.coordinator.peer;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.LeaseImage;
import io.lynse.model.version.FormatLevel;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.util.stream.Collectors;

/** Rejects requests that could be forwarded to an older leader, which would ignore an option. */
public final class LeaderSupport {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    private LeaderSupport() {}

    /**
     * Checks a request before it is forwarded.
     *
     * @throws LynseException Unavailable, with the outdated coordinator
     */
    public static void require(String path, byte[] body, ClusterImage image) {
        if (path.equals(RequiredCollectionRequest.PATH)) {
            RequiredCollectionRequest.requireLeaderSupport(body, image);
        } else if (path.equals("/create_vector_field") && hasMultivectorFlag(body)) {
            require(image, FormatLevel.SCORERS, "multivectors");
        } else if (path.equals("/remove_vector_field")) {
            require(image, FormatLevel.VECTOR_STORAGE, "the removal of vectors");
        } else if (path.startsWith("/cluster/reshard")) {
            require(image, FormatLevel.RESHARDING, "resharding");
        } else if (path.equals("/cluster/set-replication-factor")) {
            require(image, FormatLevel.RESHARDING, "changes of the replication factor");
        } else if (path.equals("/cluster/finalize-upgrade") && !hasCurrentLeader(image)) {
            require(image, FormatLevel.CURRENT, "finalize-upgrade");
        }
    }

    /** A current leader also names the outdated shard nodes in its refusal. */
    private static boolean hasCurrentLeader(ClusterImage image) {
        return image.coordinators().values().stream()
                .anyMatch(each ->
                        each.process().equals(image.lease().holder())
                                && each.formatLevel() >= FormatLevel.CURRENT.number());
    }

    static void require(ClusterImage image, FormatLevel level, String feature) {
        LeaseImage.Holder leader = image.lease().holder();
        if (leader != null
                && image.formatLevel() < level.number()
                && !image.coordinators().containsKey(leader)) {
            throw unsupported(feature, "the leading coordinator has not reported its version yet");
        }
        String outdated =
                image.coordinators().values().stream()
                        .filter(each -> each.formatLevel() < level.number())
                        .map(each ->
                                "the coordinator "
                                        + each.uri()
                                        + " runs an older version; upgrade that node")
                        .distinct()
                        .collect(Collectors.joining("; "));
        if (!outdated.isEmpty()) throw unsupported(feature, outdated);
    }

    private static boolean hasMultivectorFlag(byte[] body) {
        try {
            return JsonMapper.shared().readTree(body).path("multivector").asBoolean(false);
        } catch (JacksonException malformed) {
            return false; // the leader reports the error
        }
    }

    private static LynseException unsupported(String feature, String reason) {
        return new LynseException(
                new LynseError.Unavailable("cannot use " + feature + ": " + reason, RETRY_AFTER));
    }
}
