package io.lynse.tests.simulation.bugs;

import io.lynse.metadata.MemberImage;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.ReplicationMessage.LeaseHolders;
import io.lynse.shard.replication.ReplicationMessage.LeaseReturned;
import io.lynse.shard.replication.ReplicationMessage.ReadGrant;
import io.lynse.shard.replication.ReplicationMessage.ReadRequest;
import io.lynse.tests.simulation.PlantedBug;
import io.lynse.tests.simulation.SimNode;
import io.lynse.tests.simulation.World;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Planted bugs in the read leases. Each wraps the production logic and changes its inputs. */
final class ReadLeaseBugs {

    private ReadLeaseBugs() {}

    abstract static class WithLeases extends PlantedBug {
        @Override
        public boolean usesReadLeases() {
            return true;
        }
    }

    /** A primary forgets each lease as soon as it has granted it. */
    static final class NoWait extends WithLeases {
        @Override
        public List<Event> events(SimNode node, Event event) {
            if (!(event instanceof Event.Received(var from, ReadRequest request))) {
                return List.of(event);
            }
            var returned = new LeaseReturned(request.fence(), request.stream());
            return List.of(event, new Event.Received(from, returned));
        }
    }

    /** A primary takes a refused connection as proof that the holder is dead. */
    static final class RefusalEndsLease extends WithLeases {
        private final Map<MemberImage, ReadRequest> lastRequests = new HashMap<>();

        @Override
        public List<Event> events(SimNode node, Event event) {
            if (event instanceof Event.Received(var from, ReadRequest request)) {
                lastRequests.put(from, request);
            }
            if (event instanceof Event.ConnectionRefused(var to)
                    && lastRequests.get(to) instanceof ReadRequest last) {
                var returned = new LeaseReturned(last.fence(), last.stream());
                return List.of(new Event.Received(to, returned), event);
            }
            return List.of(event);
        }
    }

    /** A new primary ignores the leases of its predecessor. */
    static final class NoInheritedWait extends WithLeases {
        @Override
        public List<Event> events(SimNode node, Event event) {
            if (!(event instanceof Event.Received(var from, LeaseHolders holders))) {
                return List.of(event);
            }
            var none =
                    new LeaseHolders(
                            holders.fence(), holders.stream(), holders.version(), List.of());
            return List.of(new Event.Received(from, none));
        }
    }

    /** A replica checks its lease only on the monotonic clock, which stops during a suspend. */
    static final class NoWallClock extends WithLeases {
        @Override
        public List<Event> events(SimNode node, Event event) {
            if (!(event instanceof Event.Read read)) return List.of(event);
            return List.of(
                    new Event.Read(
                            read.request(),
                            read.fence(),
                            read.consistency(),
                            read.deadlineNanos(),
                            node.nanos() / World.MILLI));
        }
    }

    /** A replica with a lease does not wait for the entries that it has acknowledged. */
    static final class IgnoreTail extends WithLeases {
        private final Map<SimNode, Long> grantedAtNanos = new HashMap<>();

        @Override
        public List<Event> events(SimNode node, Event event) {
            if (event instanceof Event.Received(_, ReadGrant grant) && grant.lease()) {
                grantedAtNanos.put(node, node.nanos());
            }
            if (event instanceof Event.Read read
                    && read.consistency() == Event.Consistency.LEASED
                    && grantedAtNanos.get(node) instanceof Long granted
                    && Math.abs(node.nanos() - granted) < 150 * World.MILLI) {
                return List.of(
                        new Event.Read(
                                read.request(),
                                read.fence(),
                                Event.Consistency.UNCONFIRMED,
                                read.deadlineNanos()));
            }
            return List.of(event);
        }
    }
}
