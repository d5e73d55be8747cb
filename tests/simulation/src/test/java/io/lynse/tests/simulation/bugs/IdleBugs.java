package io.lynse.tests.simulation.bugs;

import io.lynse.coordinator.health.IdleDetector;
import io.lynse.tests.simulation.PlantedBug;

import java.time.Duration;

/** Bugs in the rules by which an idle cluster omits probes. */
final class IdleBugs {
    private IdleBugs() {}

    /** The base class of the bugs that need a fault in idle mode. */
    abstract static class WhileIdle extends PlantedBug {
        @Override
        public boolean probesInRounds() {
            return true;
        }
    }

    /** The leader also omits the probes of groups with data. */
    static final class LeaderSkipsData extends WhileIdle {
        @Override
        public boolean recordsData() {
            return false;
        }
    }

    /** A poll that replaces probes waits for the full timeout. */
    static final class SlowIdlePoll extends WhileIdle {
        @Override
        public IdleDetector.Attempt pollAttempt(
                IdleDetector.Attempt attempt, Duration fullTimeout) {
            return new IdleDetector.Attempt(attempt.replacesProbes(), fullTimeout);
        }
    }

    /** The cluster stays idle although the state of a member changes. */
    static final class DigestIgnored extends WhileIdle {
        @Override
        public long membersDigest(long digest) {
            return 0;
        }
    }
}
