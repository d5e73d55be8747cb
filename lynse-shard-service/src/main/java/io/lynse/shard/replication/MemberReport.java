package io.lynse.shard.replication;

import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.Role;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/**
 * A member's status, returned in response to a probe.
 *
 * @param leads whether the member is currently the primary of its view's epoch
 * @param seen the highest epoch that the member has seen
 * @param led the highest epoch in which the member was the primary
 * @param lastEpoch the epoch of its last log entry
 * @param last the end of its log
 * @param applied its applied LSN
 * @param unverified whether the member has neither been the primary nor caught up with one since it
 *     started, so that its disk may be an old copy
 * @param sincePrimaryContact the time since the last message from the current primary, or since
 *     startup if there was none; zero on a primary. The idle grace period counts only once a
 *     heartbeat is overdue.
 * @param primaryRefusedConnection whether a connection to the primary was refused since then, which
 *     means that its process is down
 * @param handedOver whether a switchover can proceed: all entries are committed and new writes are
 *     rejected
 * @param integrity the integrity of the member's data
 * @param divergence on a primary, the members whose rows differ without a majority to decide;
 *     otherwise null
 * @param agreed on a primary, the last LSN at which all members had the same rows; {@link Lsn#NONE}
 *     if they have not agreed in this epoch
 * @param problem why the member is not the primary, or should not be if another member is
 *     available; empty if there is no problem
 */
public record MemberReport(
        Role role,
        boolean leads,
        Epoch seen,
        Epoch led,
        Epoch lastEpoch,
        Lsn last,
        Lsn applied,
        boolean unverified,
        Duration sincePrimaryContact,
        boolean primaryRefusedConnection,
        boolean handedOver,
        DataIntegrity integrity,
        @Nullable Divergence divergence,
        Lsn agreed,
        String problem) {

    /**
     * Returns this report for a member that lacks part of its data, with the given description and
     * integrity.
     */
    public MemberReport withMissingData(String description, DataIntegrity integrity) {
        return new MemberReport(
                role,
                leads,
                seen,
                led,
                lastEpoch,
                last,
                applied,
                unverified,
                sincePrimaryContact,
                primaryRefusedConnection,
                handedOver,
                integrity,
                divergence,
                agreed,
                description);
    }
}
