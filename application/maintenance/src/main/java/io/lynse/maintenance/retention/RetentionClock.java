package io.lynse.maintenance.retention;

import io.lynse.model.logs.LogSettings;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The time from which one node measures retention. It follows the time on which the nodes' wall
 * clocks agree, but only at a bounded multiple of monotonic time. A clock that jumps ahead
 * therefore deletes little before an operator reacts, and a cluster that was off catches up. Each
 * node stores the value, because a wrong clock often comes with a restart.
 *
 * @param millis the time, in Unix time
 * @param acceptedMillis the last {@link LogSettings#acceptedClockMillis} that this clock was set to
 */
public record RetentionClock(long millis, long acceptedMillis) {
    /** Wall clocks that differ by more than this disagree. */
    public static final Duration SKEW_MAX = Duration.ofMinutes(1);

    /** With several clocks, a day of downtime is made up in 24 minutes. */
    static final int RATE_OF_SEVERAL_CLOCKS = 60;

    /** A deployment of one node makes up a day in about 2 hours. */
    static final int RATE_OF_ONE_CLOCK = 12;

    /**
     * If half of the wall clocks are further behind the others, no clock starts. It would start
     * from the earlier time, and would need two months to make up for an error of ten years.
     */
    private static final Duration START_DISPUTE_MAX = Duration.ofDays(1);

    /** The only coordinator of a cluster records its clock this often. */
    private static final Duration RECORD_INTERVAL = Duration.ofHours(1);

    /**
     * Returns the clock of a node that has none. It is empty if no other node's clock can confirm
     * the time yet.
     *
     * @param restoredMillis the time of the restored state, or null if nothing was restored. The
     *     events of an old backup then do not expire at once.
     */
    public static Optional<RetentionClock> start(
            @Nullable LogSettings recorded, SettingsSurvey survey, @Nullable Long restoredMillis) {
        long accepted = recorded == null ? 0 : recorded.acceptedClockMillis();
        OptionalLong others = survey.retentionClockMillis();
        if (others.isPresent())
            return Optional.of(new RetentionClock(others.getAsLong(), accepted));
        if (restoredMillis != null)
            return Optional.of(new RetentionClock(restoredMillis, accepted));
        if (accepted != 0 && isOnlyCoordinator(recorded, survey))
            return Optional.of(new RetentionClock(accepted, accepted));
        long disputedMillis = survey.upperMedianMillis() - survey.agreedMillis();
        return isUnconfirmed(recorded, survey) || disputedMillis > START_DISPUTE_MAX.toMillis()
                ? Optional.empty()
                : Optional.of(new RetentionClock(survey.agreedMillis(), accepted));
    }

    /** Returns the clock after {@code elapsedMillis} of monotonic time. */
    public RetentionClock advance(
            @Nullable LogSettings recorded, SettingsSurvey survey, long elapsedMillis) {
        long accepted = recorded == null ? 0 : recorded.acceptedClockMillis();
        if (accepted != 0 && accepted != acceptedMillis)
            return new RetentionClock(accepted, accepted);

        int rate =
                isUnconfirmed(recorded, survey)
                        ? 1
                        : survey.reports().size() > 1 ? RATE_OF_SEVERAL_CLOCKS : RATE_OF_ONE_CLOCK;
        // The others' clocks are bounded too, so a node that was down may take their time.
        long reachable =
                Math.max(
                        millis + rate * elapsedMillis,
                        survey.retentionClockMillis().orElse(millis));
        // If the wall clocks are behind, they may be wrong. Half speed lets them catch up.
        long slowest = millis + elapsedMillis / 2;
        return new RetentionClock(
                Math.max(slowest, Math.min(reachable, survey.agreedMillis())), acceptedMillis);
    }

    /**
     * Returns the settings with this time, if the record is due. The only coordinator of a cluster
     * has no other clock to compare with, and its replacement starts without its files.
     */
    LogSettings recordIn(LogSettings settings, SettingsSurvey survey) {
        boolean due =
                isOnlyCoordinator(settings, survey)
                        && acceptedMillis == settings.acceptedClockMillis()
                        && millis - acceptedMillis > RECORD_INTERVAL.toMillis();
        return due ? settings.withAcceptedClock(millis) : settings;
    }

    /** Returns the arrival time before which blocks expire, in Unix time. */
    public long cutoffMillis(SettingsSurvey survey, Duration retention) {
        return Math.max(0, Math.min(millis, survey.agreedMillis()) - retention.toMillis());
    }

    /**
     * Returns the arrival time of new events. It is the node's own time, unless that disagrees with
     * the other nodes or lies before the retention clocks. In doubt, the later time wins, because
     * an early one would expire the events too soon.
     *
     * @param ownMillis the node's wall clock now
     * @param surveyAgeMillis the monotonic time since the survey
     */
    public static long arrivalMillis(SettingsSurvey survey, long ownMillis, long surveyAgeMillis) {
        long skewMillis = SKEW_MAX.toMillis();
        long floor = survey.retentionClockMillis().orElse(0) + surveyAgeMillis;
        long expected = Math.max(floor, survey.upperMedianMillis() + surveyAgeMillis);
        return Math.abs(ownMillis - expected) > skewMillis ? expected : Math.max(ownMillis, floor);
    }

    private static boolean isOnlyCoordinator(
            @Nullable LogSettings recorded, SettingsSurvey survey) {
        return survey.registry() != SettingsSurvey.NodeRegistry.PERMANENT
                && survey.nodeCount(recorded) == 1;
    }

    private static boolean isUnconfirmed(@Nullable LogSettings recorded, SettingsSurvey survey) {
        return survey.reports().size() == 1 && survey.nodeCount(recorded) > 1;
    }
}
