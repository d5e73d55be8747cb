package io.lynse.coordinator.routing;

import io.lynse.coordinator.routing.MemberChoice.Affinity;
import io.lynse.coordinator.routing.MemberChoice.Candidate;
import io.lynse.coordinator.routing.MemberChoice.Choice;
import io.lynse.coordinator.routing.ReadKind.ApproximateSearch;
import io.lynse.coordinator.routing.ReadKind.Workload;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.ReadContext;
import io.lynse.model.request.ReadContext.From;
import io.lynse.model.request.ReadContext.LastRead;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

/** Collects the inputs of {@link MemberChoice}, and learns from each read. Thread-safe. */
final class ReadBalancer {

    /** Shorter delays would hedge ordinary scheduling noise. */
    private static final long HEDGE_DELAY_MIN_NANOS = Duration.ofMillis(20).toNanos();

    /**
     * The second member of a search is often cold, and rarely answers sooner after a short pause.
     */
    private static final long SEARCH_HEDGE_DELAY_MIN_NANOS = Duration.ofMillis(200).toNanos();

    private final ReadRouting routing;
    private final FailureReports failureReports;
    private final LongSupplier nanos;
    private final Map<ShardGroupId, Map<MemberImage, MemberLoad>> loads = new ConcurrentHashMap<>();
    private final MovedSearches moved = new MovedSearches();

    ReadBalancer(ReadRouting routing, FailureReports failureReports, LongSupplier nanos) {
        this.routing = routing;
        this.failureReports = failureReports;
        this.nanos = nanos;
    }

    /** Returns the route of one read, or null if it starts at the primary and is not measured. */
    @Nullable Route route(ShardGroupImage group, ReadKind kind, ReadContext context) {
        From from = context.from() == From.UNSPECIFIED ? routing.byDefault() : context.from();
        if (from != From.ANY || context.consistency() == ReadContext.Consistency.STRONG)
            return null;
        List<MemberImage> members = group.activeMembers();
        return members.size() == 1 ? null : new Route(group, members, kind, context);
    }

    /** The members that one read from one group uses. */
    final class Route {
        private final ShardGroupId group;
        private final MemberImage primary;
        private final List<ReplicaImage> replicas;
        private final List<MemberImage> members;
        private final ReadKind kind;
        private final ReadContext context;
        private final Map<MemberImage, MemberLoad> groupLoads;
        private final Choice choice;

        private Route(
                ShardGroupImage image,
                List<MemberImage> members,
                ReadKind kind,
                ReadContext context) {
            this.group = image.id();
            this.primary = image.primary();
            this.replicas = image.replicas();
            this.members = members;
            this.kind = kind;
            this.context = context;
            groupLoads = loads.computeIfAbsent(group, _ -> new ConcurrentHashMap<>());
            // A member that returns to the in-sync set may have restarted, so it is measured anew.
            if (groupLoads.size() > members.size()) groupLoads.keySet().retainAll(members);
            long now = nanos.getAsLong();
            choice =
                    MemberChoice.choose(candidates(image, now), read(now))
                            .orElseGet(() -> new Choice(primary, null));
        }

        private List<Candidate> candidates(ShardGroupImage image, long now) {
            ApproximateSearch search = kind.approximate();
            var candidates = new ArrayList<Candidate>(members.size());
            for (MemberImage member : members) {
                boolean ready =
                        member.bound()
                                && !failureReports.isUnresponsive(member.uri())
                                && routing.readiness()
                                        .isReady(
                                                image,
                                                member,
                                                search == null ? null : search.collection());
                boolean local = kind.workload() != Workload.REMOTE_EVENTS && isLocal(member);
                candidates.add(load(member).candidate(member, ready, local, kind.workload(), now));
            }
            return candidates;
        }

        private MemberChoice.Read read(long now) {
            ApproximateSearch search = kind.approximate();
            LastRead last = context.lastRead(group);
            if (kind.workload() == Workload.REMOTE_EVENTS) {
                // A step that read only local events may have run on any member.
                String previous =
                        last != null && Objects.equals(last.affinityKey(), groupKey())
                                ? last.member()
                                : null;
                return new MemberChoice.Read(Affinity.REQUIRED, groupKey(), previous, primary);
            }
            if (search == null) {
                return new MemberChoice.Read(
                        Affinity.NONE,
                        ThreadLocalRandom.current().nextLong(),
                        last == null ? null : last.member(),
                        null);
            }
            if (last != null && Objects.equals(last.affinityKey(), search.key()))
                return new MemberChoice.Read(
                        Affinity.REQUIRED, search.key(), last.member(), primary);
            return new MemberChoice.Read(
                    context.isLaterPage() ? Affinity.REQUIRED : Affinity.PREFERRED,
                    search.key(),
                    moved.find(group, search, now),
                    primary);
        }

        private boolean isLocal(MemberImage member) {
            return routing.isLocal().test(member.uri());
        }

        /**
         * Returns the member that serves this coordinator's approximate searches if it can. A stale
         * local member counts, because it may rejoin between two pages.
         */
        private MemberImage searchHome() {
            for (ReplicaImage replica : replicas) {
                if (isLocal(replica.member())) return replica.member();
            }
            return primary;
        }

        /** Is equal on all coordinators, so they replace an unready primary by the same member. */
        private int groupKey() {
            return group.value().hashCode();
        }

        private MemberLoad load(MemberImage member) {
            return groupLoads.computeIfAbsent(member, _ -> new MemberLoad(nanos.getAsLong()));
        }

        MemberImage first() {
            return choice.first();
        }

        Workload workload() {
            return kind.workload();
        }

        /** Returns the member to ask too if the first one is late, or null. */
        @Nullable MemberImage hedge() {
            return kind.workload() == Workload.BULK ? null : choice.hedge();
        }

        /**
         * Returns twice the time in which the fastest member has answered nearly all recent reads,
         * or 0 if too few reads have been measured.
         */
        long hedgeDelayNanos() {
            long high = Long.MAX_VALUE;
            for (MemberImage member : members) {
                long own = load(member).latencies(kind.workload()).summary().highNanos();
                if (own > 0) high = Math.min(high, own);
            }
            long min =
                    kind.workload() == Workload.SEARCH && first().equals(searchHome())
                            ? SEARCH_HEDGE_DELAY_MIN_NANOS
                            : HEDGE_DELAY_MIN_NANOS;
            return high == Long.MAX_VALUE ? 0 : Math.max(min, 2 * high);
        }

        /** Counts a call as in flight until the result is closed. */
        Call begin(MemberImage member) {
            return new Call(load(member), kind.workload());
        }

        /** Records the member whose result the client receives. */
        void onServed(MemberImage member) {
            if (kind.workload() == Workload.REMOTE_EVENTS) {
                context.recordRead(group, new LastRead(member.uri(), groupKey()));
                return;
            }
            ApproximateSearch search = kind.approximate();
            if (search == null) {
                LastRead last = context.lastRead(group);
                if (last == null || !last.member().equals(member.uri()))
                    context.recordRead(group, new LastRead(member.uri(), null));
                return;
            }
            context.recordRead(group, new LastRead(member.uri(), search.key()));
            long now = nanos.getAsLong();
            if (member.equals(searchHome())) {
                moved.remove(group, search);
            } else if (context.isLaterPage()
                    || !member.uri().equals(moved.find(group, search, now))) {
                // Repeating the first page does not renew the entry, so the search returns to its
                // usual member.
                moved.put(group, search, member.uri(), now);
            }
        }
    }

    /** One call in flight. */
    final class Call implements AutoCloseable {
        private final MemberLoad load;
        private final Workload workload;
        private final long startNanos = nanos.getAsLong();

        private Call(MemberLoad load, Workload workload) {
            this.load = load;
            this.workload = workload;
            load.onCallStarted();
        }

        void recordSuccess() {
            long now = nanos.getAsLong();
            load.latencies(workload).add(now - startNanos, now);
        }

        /** A hedge answered first, so the time until then is only a lower bound. It is doubled. */
        void recordOvertaken() {
            long now = nanos.getAsLong();
            load.latencies(workload).add(2 * (now - startNanos), now);
        }

        void recordFailure() {
            load.onFailure(nanos.getAsLong());
        }

        @Override
        public void close() {
            load.onCallEnded();
        }
    }
}
