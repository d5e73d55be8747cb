package io.lynse.tests.simulation.bugs;

import io.lynse.shard.replication.Event;
import io.lynse.tests.simulation.PlantedBug;
import io.lynse.tests.simulation.SimNode;

import java.util.List;
import java.util.Optional;

/** Planted bugs in the read path. Each wraps the production logic and changes its inputs. */
final class ReadBugs {

    private ReadBugs() {}

    /** A new primary serves reads before it has applied the entries that it inherited. */
    static final class ReadBeforeInherited extends PlantedBug {
        @Override
        public List<Event> events(SimNode node, Event event) {
            return event
                                    instanceof
                                    Event.Read(
                                            long request,
                                            var fence,
                                            var consistency,
                                            long deadline,
                                            _)
                            && node.leading() != null
                            && consistency == Event.Consistency.DEFAULT
                    ? List.of(
                            new Event.Read(request, fence, Event.Consistency.UNCONFIRMED, deadline))
                    : List.of(event);
        }
    }

    /** A primary serves strong reads without confirming that it is still the primary. */
    static final class StrongReadUnconfirmed extends PlantedBug {
        @Override
        public List<Event> events(SimNode node, Event event) {
            return event
                                    instanceof
                                    Event.Read(
                                            long request,
                                            var fence,
                                            var consistency,
                                            long deadline,
                                            _)
                            && consistency == Event.Consistency.STRONG
                    ? List.of(new Event.Read(request, fence, Event.Consistency.DEFAULT, deadline))
                    : List.of(event);
        }
    }

    /** A coordinator falls back to an unconfirmed read without waiting for a possible failover. */
    static final class UnconfirmedTooSoon extends PlantedBug {
        @Override
        public Optional<String> whyNoPromotion(Optional<String> reason) {
            return Optional.of("the primary does not answer");
        }
    }

    /** An unconfirmed read is not marked as such. */
    static final class UnconfirmedUntold extends PlantedBug {
        @Override
        public String reportedUnconfirmedReason(String reason) {
            return "";
        }
    }

    /** A replica serves reads without confirmation from its primary. */
    static final class ReadUnconfirmed extends PlantedBug {
        @Override
        public List<Event> events(SimNode node, Event event) {
            return event
                                    instanceof
                                    Event.Read(
                                            long request,
                                            var fence,
                                            Event.Consistency _,
                                            long deadline,
                                            _)
                            && node.leading() == null
                    ? List.of(
                            new Event.Read(request, fence, Event.Consistency.UNCONFIRMED, deadline))
                    : List.of(event);
        }
    }
}
