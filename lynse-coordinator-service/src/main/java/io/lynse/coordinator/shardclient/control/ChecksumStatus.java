package io.lynse.coordinator.shardclient.control;

import io.lynse.model.cluster.Lsn;

import java.util.List;

/**
 * The result of a primary's comparison of its members' row checksums.
 *
 * @param agreedLsn the last LSN at which all members matched; {@link Lsn#NONE} if there was none
 *     since this primary took over
 * @param differingLsn the last LSN at which a member did not match
 * @param differingMembers the addresses of the mismatching members; no majority shows which data is
 *     correct
 * @param collections the affected collections, for operators
 */
public record ChecksumStatus(
        Lsn agreedLsn, Lsn differingLsn, List<String> differingMembers, String collections) {

    public ChecksumStatus {
        differingMembers = List.copyOf(differingMembers);
    }

    static ChecksumStatus of(io.lynse.wire.v1.ComparedRows message) {
        return new ChecksumStatus(
                new Lsn(message.getAgreedLsn()),
                new Lsn(message.getDifferingLsn()),
                message.getDifferingList(),
                message.getWhere());
    }
}
