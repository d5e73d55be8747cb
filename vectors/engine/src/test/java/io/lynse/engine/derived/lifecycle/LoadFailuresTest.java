package io.lynse.engine.derived.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

class LoadFailuresTest {

    private final LoadFailures<String> failures = new LoadFailures<>();
    private final IOException shortage = new IOException("no mapping");

    @Test
    void aFailedLoadPreventsOnlyItsOwnBuild() throws IOException {
        List<String> missing = List.of("stored", "absent");
        var built = new ArrayList<String>();

        failures.loadAll(() -> missing, this::load);

        assertThatThrownBy(() -> failures.buildAll(missing, built::add)).isSameAs(shortage);
        assertThat(built).containsExactly("absent");
    }

    @Test
    void aFailureIsReportedAtOnceIfNothingIsLeftToBuild() {
        assertThatThrownBy(() -> failures.loadAll(() -> List.of("stored"), this::load))
                .isSameAs(shortage);
    }

    private void load(String key) throws IOException {
        if (key.equals("stored")) throw shortage;
    }
}
