package io.lynse.engine.search;

import io.lynse.model.request.Deadline;
import io.lynse.model.request.SearchProfile;

import org.jspecify.annotations.Nullable;

/** Records the steps of a search of one dense vector. */
public record VectorProfile(SearchProfile profile, String vector) {
    /** Returns null unless the request is profiled. */
    public static @Nullable VectorProfile of(Deadline deadline, String vector) {
        SearchProfile profile = deadline.control().profile();
        return profile == null ? null : new VectorProfile(profile, vector);
    }

    public void record(String method, long rows, long rowsRead) {
        profile.record("dense", vector, method, rows, rowsRead);
    }
}
