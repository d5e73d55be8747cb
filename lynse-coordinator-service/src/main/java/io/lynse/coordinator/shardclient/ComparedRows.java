package io.lynse.coordinator.shardclient;

import io.lynse.model.Lsn;
import java.util.List;

/**
 * The result of a primary's comparison of its members' row checksums.
 *
 * @param agreed the last LSN at which all members matched; {@link Lsn#NONE} if there was none since this primary took over
 * @param differs the last LSN at which a member did not match
 * @param differing the addresses of the mismatching members; no majority shows which data is correct
 * @param where the affected collections, for operators
 */
public record ComparedRows(Lsn agreed, Lsn differs, List<String> differing, String where) {

    public ComparedRows {
        differing = List.copyOf(differing);
    }

    static ComparedRows of(io.lynse.wire.v1.ComparedRows told) {
        return new ComparedRows(new Lsn(told.getAgreedLsn()), new Lsn(told.getDifferingLsn()), told.getDifferingList(), told.getWhere());
    }
}
