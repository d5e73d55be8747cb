package io.lynse.shard.upload;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether the primary may append the entries of remote blocks. A member of an older version
 * stops when it receives one, and a member that cannot read the store would lose access to the
 * block. The first entry therefore waits for an answer from every member. After that, a member that
 * has never answered must not stop the uploads, because a new primary knows nothing about a member
 * that is down.
 */
final class BlockGatePolicy {
    private BlockGatePolicy() {}

    /**
     * Returns why the entries must wait, or empty if they may be appended.
     *
     * @param members the URIs of the other members
     * @param problems the last answer of each member that has answered; empty if it had no problem
     */
    static Optional<String> obstacle(
            List<String> members, Map<String, String> problems, boolean hasRemoteBlocks) {
        for (String member : members) {
            String problem = problems.get(member);
            if (problem == null && !hasRemoteBlocks) {
                return Optional.of(
                        "the member "
                                + member
                                + " has not confirmed that it can read the object store; start or"
                                + " remove it");
            }
            if (problem != null && !problem.isEmpty())
                return Optional.of("the member " + member + " cannot read them: " + problem);
        }
        return Optional.empty();
    }
}
