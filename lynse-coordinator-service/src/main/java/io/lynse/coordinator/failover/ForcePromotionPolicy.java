package io.lynse.coordinator.failover;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.DataIntegrity;

import java.util.Map;
import java.util.Optional;

/**
 * Decides whether an operator may force the promotion of a member. Its data must be intact, unless
 * no responsive member has intact data.
 */
public final class ForcePromotionPolicy {

    private ForcePromotionPolicy() {}

    /**
     * Returns why the candidate must not be promoted, or empty if it may be.
     *
     * @param integrityByMember the data integrity of each responsive member, including the
     *     candidate
     */
    public static Optional<String> rejectionReason(
            MemberImage candidate, Map<MemberImage, DataIntegrity> integrityByMember) {
        DataIntegrity integrity = integrityByMember.get(candidate);
        if (integrity == null) {
            throw new IllegalArgumentException(
                    candidate
                            + " is not among the responsive members: "
                            + integrityByMember.keySet());
        }
        return switch (integrity) {
            case INTACT -> Optional.empty();
            case CORRUPT ->
                    integrityByMember.entrySet().stream()
                            .filter(other -> other.getValue() == DataIntegrity.INTACT)
                            .map(other -> other.getKey().toString())
                            .min(String::compareTo)
                            .map(intact ->
                                    "the data of "
                                            + intact
                                            + " is intact; promote that member, or stop it"
                                            + " first if it is too far behind");
            case LOST, UNCERTAIN -> Optional.of("the member cannot serve any data");
        };
    }
}
