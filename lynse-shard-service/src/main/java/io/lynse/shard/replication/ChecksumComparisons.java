package io.lynse.shard.replication;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.membership.Fence;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Compares the checksums of all members at the same LSN, on the primary.
 *
 * <p>If two checksums differ, both members first verify their own files. A member that finds
 * corruption is marked for rebuild. If all files are intact, the members applied the entries
 * differently, and only a majority can decide which replica is wrong:
 *
 * <ul>
 *   <li>A majority is more than half of the voters, so neither member of a group of two can outvote
 *       the other. Nothing is rebuilt in that case, because the discarded data could be the correct
 *       data. The divergence is reported until an operator resolves it or it disappears.
 *   <li>A replica that was rebuilt from another member only repeats that member's checksum. It has
 *       no vote until the whole group has agreed again. A new primary likewise has no voters until
 *       the whole group has agreed once.
 * </ul>
 *
 * <p>Owned by one {@link Primary}.
 */
final class ChecksumComparisons {

    /**
     * A member's response to a comparison.
     *
     * @param stream the stream that carried the response; a member that reconnects may have
     *     different data
     * @param verified whether the member has verified its files
     */
    private record Response(long stream, Checksum checksum, boolean verified) {}

    private final ReplicationSettings settings;
    private final MemberImage self;
    private final Fence fence;
    private final LocalChecksums localChecksums;
    private final Set<MemberImage> voters = new HashSet<>();
    // Responses for the current LSN.
    private final Map<MemberImage, Response> responses = new LinkedHashMap<>();
    private final Set<MemberImage> outvoted = new LinkedHashSet<>();
    private Lsn lsn = Lsn.NONE;
    private boolean settled = true;
    private @Nullable Divergence divergence;
    private Lsn agreed = Lsn.NONE;
    private Lsn appended = Lsn.NONE; // the last checksum entry of this epoch
    private long appendedAtNanos;
    private long requestedAtNanos;

    ChecksumComparisons(
            ReplicationSettings settings,
            MemberImage self,
            Fence fence,
            LocalChecksums localChecksums,
            long now) {
        this.settings = settings;
        this.self = self;
        this.fence = fence;
        this.localChecksums = localChecksums;
        appendedAtNanos = now;
        requestedAtNanos = now;
    }

    /**
     * Returns whether the primary should append a checksum entry. No entry is due while the
     * previous one is uncommitted. In an idle group, an entry is due only if a member has not
     * reported a checksum on its current stream, so that the log does not grow needlessly.
     *
     * @param last the end of the log
     */
    boolean isDue(Lsn committed, Lsn last, Collection<FollowerProgress> streams, long now) {
        if (now - appendedAtNanos < settings.checksumInterval().toNanos()
                || appended.compareTo(committed) > 0) {
            return false;
        }
        return streams.stream()
                .anyMatch(stream ->
                        stream.isRunning() && (!last.equals(appended) || !hasResponded(stream)));
    }

    private boolean hasResponded(FollowerProgress stream) {
        Response response = responses.get(stream.member());
        return response != null && response.stream == stream.streamNumber();
    }

    void appended(Lsn entry, long now) {
        appended = entry;
        appendedAtNanos = now;
    }

    /**
     * Returns the divergence that neither verification nor a majority could resolve, or null if
     * there is none.
     */
    @Nullable Divergence divergence() {
        return divergence;
    }

    /**
     * Returns the last LSN at which all members had the same rows, or {@link Lsn#NONE} if they have
     * not agreed in this epoch.
     */
    Lsn agreed() {
        return agreed;
    }

    /** Returns whether the member's rows may differ from the primary's. */
    boolean mayDiffer(MemberImage member) {
        return outvoted.contains(member)
                || divergence != null && divergence.members().contains(member);
    }

    /** Starts a comparison after the primary has computed its own checksum at the given LSN. */
    void begin(Lsn at, Collection<FollowerProgress> streams, long now, Effects out) {
        requestedAtNanos = now;
        if (at.compareTo(lsn) <= 0) return;
        // Conclude the previous comparison without the missing responses.
        if (!settled) reportDivergence(out);
        lsn = at;
        responses.clear();
        outvoted.clear();
        settled = streams.isEmpty();
        sendRequests(streams, out);
    }

    /** Periodically repeats the request to members whose final response is outstanding. */
    void tick(Collection<FollowerProgress> streams, long now, Effects out) {
        if (now - requestedAtNanos < settings.retry().toNanos()) return;
        requestedAtNanos = now;
        sendRequests(streams, out);
    }

    private void sendRequests(Collection<FollowerProgress> streams, Effects out) {
        if (settled) return;
        Checksum primaryChecksum = Objects.requireNonNull(localChecksums.at(lsn));
        for (FollowerProgress stream : streams) {
            if (!stream.isRunning()) continue;
            Response response = responses.get(stream.member());
            if (outvoted.contains(stream.member())) {
                out.send(
                        stream.member(),
                        new ReplicationMessage.Outvoted(fence, stream.streamNumber(), lsn));
            } else if (response == null
                    || !response.checksum.equals(primaryChecksum) && !response.verified) {
                out.send(
                        stream.member(),
                        new ReplicationMessage.Compare(
                                fence, stream.streamNumber(), lsn, primaryChecksum));
            }
        }
    }

    /**
     * Records a member's checksum.
     *
     * @return whether the primary itself is outvoted
     */
    boolean responses(
            MemberImage member,
            ReplicationMessage.Compared response,
            Collection<FollowerProgress> streams,
            Effects out) {
        if (settled || !response.lsn().equals(lsn)) return false;
        responses.put(
                member, new Response(response.stream(), response.checksum(), response.verified()));
        return evaluate(streams, out);
    }

    /**
     * Resumes the comparison after the primary has verified its own files.
     *
     * @return whether the primary itself is outvoted
     */
    boolean verified(Collection<FollowerProgress> streams, Effects out) {
        return !settled && evaluate(streams, out);
    }

    /** Removes the vote of a member whose data is lost or is being rebuilt from the primary. */
    void forget(MemberImage member) {
        responses.remove(member);
        outvoted.remove(member);
        voters.remove(member);
        if (divergence != null) divergence = divergence.without(member);
    }

    private boolean evaluate(Collection<FollowerProgress> streams, Effects out) {
        Checksum primaryChecksum = Objects.requireNonNull(localChecksums.at(lsn));
        boolean allResponded =
                streams.stream().allMatch(stream -> responses.containsKey(stream.member()));
        if (responses.values().stream()
                .allMatch(response -> response.checksum.equals(primaryChecksum))) {
            if (divergence != null
                    && (allResponded || responses.keySet().containsAll(divergence.members()))) {
                divergence = null;
            }
            if (!allResponded) return false;
            settled = true;
            agreed = lsn;
            voters.clear();
            voters.addAll(responses.keySet());
            voters.add(self);
            return false;
        }
        if (!localChecksums.isVerified(lsn)) localChecksums.requestVerification(lsn, out);
        boolean allVerified =
                localChecksums.isVerified(lsn)
                        && responses.values().stream()
                                .allMatch(response ->
                                        response.verified
                                                || response.checksum.equals(primaryChecksum));
        if (!allVerified) return false;
        Checksum majority = majorityChecksum(primaryChecksum);
        if (majority == null) {
            if (allResponded) reportDivergence(out);
            return false;
        }
        responses.forEach((member, response) -> {
            if (!response.checksum.equals(majority) && outvoted.add(member)) {
                out.add(
                        new Effect.LogMessage(
                                "replica outvoted in the checksum comparison at LSN " + lsn,
                                member));
            }
        });
        if (!primaryChecksum.equals(majority)) settled = true;
        sendRequests(streams, out);
        return !primaryChecksum.equals(majority);
    }

    /**
     * Returns the checksum shared by at least two voters and more than half of all voters, or null
     * if there is none.
     */
    private @Nullable Checksum majorityChecksum(Checksum primaryChecksum) {
        var votes = new HashMap<Checksum, Integer>();
        for (MemberImage voter : voters) {
            Response response = responses.get(voter);
            if (voter.equals(self)) {
                votes.merge(primaryChecksum, 1, Integer::sum);
            } else if (response != null) votes.merge(response.checksum, 1, Integer::sum);
        }
        return votes.entrySet().stream()
                .filter(sum -> sum.getValue() >= 2 && 2 * sum.getValue() > voters.size())
                .map(Map.Entry::getKey)
                .findAny()
                .orElse(null);
    }

    private void reportDivergence(Effects out) {
        Checksum primaryChecksum = Objects.requireNonNull(localChecksums.at(lsn));
        var others = new LinkedHashSet<MemberImage>();
        var where = new LinkedHashSet<String>();
        responses.forEach((member, response) -> {
            if (response.checksum.equals(primaryChecksum) || !response.verified) return;
            others.add(member);
            where.add(primaryChecksum.differenceFrom(response.checksum));
        });
        settled = true;
        if (others.isEmpty() || !localChecksums.isVerified(lsn)) return;
        boolean changed = divergence == null || !divergence.members().equals(others);
        divergence = new Divergence(lsn, others, String.join("; ", where));
        if (changed) {
            out.add(
                    Effect.LogMessage.urgent(
                            "rows at LSN "
                                    + lsn
                                    + " differ from those of "
                                    + others
                                    + " ("
                                    + divergence.description()
                                    + ") and there is no majority; an operator must choose the"
                                    + " replica to rebuild",
                            self));
        }
    }
}
