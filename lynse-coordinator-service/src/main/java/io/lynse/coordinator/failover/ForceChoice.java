package io.lynse.coordinator.failover;

import io.lynse.metadata.MemberImage;
import io.lynse.model.CopyState;
import java.util.Map;
import java.util.Optional;

/** Decides whether an operator may force the promotion of a member. Its data must be intact, unless no responsive member has intact data. */
public final class ForceChoice {

    private ForceChoice() {}

    /**
     * Returns why the candidate must not be promoted, or empty if it may be.
     *
     * @param copies the data integrity of each responsive member, including the candidate
     */
    public static Optional<String> refusal(MemberImage candidate, Map<MemberImage, CopyState> copies) {
        CopyState copy = copies.get(candidate);
        if (copy == null) throw new IllegalArgumentException(candidate + " is not among the responsive members: " + copies.keySet());
        return switch (copy) {
            case WHOLE -> Optional.empty();
            case DAMAGED ->
                copies.entrySet().stream()
                        .filter(other -> other.getValue() == CopyState.WHOLE)
                        .map(other -> other.getKey().toString())
                        .min(String::compareTo)
                        .map(whole -> "the data of " + whole + " is intact; promote that member, or stop it first if it is too far behind");
            case LOST, UNCERTAIN -> Optional.of("the member cannot serve any data");
        };
    }
}
