package io.lynse.coordinator.formation;

import io.lynse.coordinator.shardclient.control.HostStatus;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The result of dialling every seed once. Both maps are keyed and sorted by the seed's HOST:PORT.
 *
 * @param reports the report of each seed that responded
 * @param failures the error of each seed that did not respond
 * @param dialBack the HOST:PORT that the seeds were asked to dial, or null if there was none
 * @param observed whether the host has listened long enough for an existing cluster to poll it
 */
record SeedSurvey(
        Map<String, HostStatus> reports,
        Map<String, String> failures,
        @Nullable String dialBack,
        boolean observed) {

    SeedSurvey {
        reports = Collections.unmodifiableMap(new TreeMap<>(reports));
        failures = Collections.unmodifiableMap(new TreeMap<>(failures));
    }
}
