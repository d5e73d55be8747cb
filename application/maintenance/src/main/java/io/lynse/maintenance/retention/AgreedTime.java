package io.lynse.maintenance.retention;

import java.time.Duration;

/**
 * The present time according to the wall clocks of all nodes. Unlike {@link RetentionClock}, it
 * follows a change at once. It is also stricter than the arrival time of events, because a window
 * that is evaluated half a minute early can miss events.
 *
 * @param millis the time, in Unix time
 * @param disputed whether the clocks disagree without a majority. The time is then the later one.
 */
public record AgreedTime(long millis, boolean disputed) {

    /** The reports of a survey are up to this much older than the survey. */
    private static final long SURVEY_ERROR_MILLIS = Duration.ofSeconds(2).toMillis();

    /**
     * Returns the node's own time, unless that disagrees with the other nodes.
     *
     * @param ownMillis the node's wall clock now
     * @param surveyAgeMillis the monotonic time since the survey
     */
    static AgreedTime of(SettingsSurvey survey, long ownMillis, long surveyAgeMillis) {
        if (survey.upperMedianMillis() - survey.agreedMillis() > RetentionClock.SKEW_MAX.toMillis())
            return new AgreedTime(survey.upperMedianMillis() + surveyAgeMillis, true);
        long agreed = survey.agreedMillis() + surveyAgeMillis;
        return new AgreedTime(
                Math.abs(ownMillis - agreed) > SURVEY_ERROR_MILLIS ? agreed : ownMillis, false);
    }
}
