package io.lynse.coordinator.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.lynse.http.running.QueryListController;
import io.lynse.http.running.Viewer;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.List;
import java.util.Map;

/** The decisions on a list of release 0.4.0, which has the queries of all keys. */
class PeerQueriesTest {
    private static final Viewer SHOP = new Viewer(List.of("shop"), null, false, "");
    private static final Viewer OPERATOR = new Viewer(List.of("ops"), null, true, "");
    private static final Map<String, Object> OWN = Map.of("id", "a", "key", "shop");
    private static final Map<String, Object> OTHER = Map.of("id", "b", "key", "payroll");

    @Test
    void onlyAnOperatorReachesTheQueriesOfOtherKeys() {
        var listed = List.of(OWN, OTHER);

        assertThat(PeerQueries.visible(listed, SHOP)).containsExactly(OWN);
        assertThat(PeerQueries.visible(listed, OPERATOR)).isEqualTo(listed);
        assertThat(PeerQueries.mayCancel(listed, "a", SHOP)).isTrue();
        assertThat(PeerQueries.mayCancel(listed, "b", SHOP)).isFalse();
        assertThat(PeerQueries.mayCancel(listed, "b", OPERATOR)).isTrue();
        assertThat(PeerQueries.mayCancel(listed, "c", OPERATOR)).isFalse();
    }

    @Test
    void aFullListDoesNotProveThatAQueryIsAbsent() {
        var full = Collections.nCopies(QueryListController.QUERIES_MAX, OTHER);

        assertThat(PeerQueries.mayCancel(full, "a", OPERATOR)).isTrue();
        assertThatIllegalStateException().isThrownBy(() -> PeerQueries.mayCancel(full, "a", SHOP));
        assertThatIllegalStateException().isThrownBy(() -> PeerQueries.visible(full, SHOP));
    }
}
