package io.lynse.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoleFilterTest {

    @ParameterizedTest(name = "{0}, forwarded {1}: {2}")
    @CsvSource({
        "/readyz, false, true",
        "/api/v1/cluster/status, false, true",
        "/cluster/drain, false, true",
        "/create_database, true, true",
        "/create_database, false, false",
        "/cluster/_bulk, false, false",
        "/search, false, false",
        "/search, true, false"
    })
    void metaOnlyNodeAcceptsOperatorRequestsAndForwardedCatalogChanges(
            String path, boolean forwarded, boolean accepted) {
        assertThat(RoleFilter.accepts(path, forwarded)).isEqualTo(accepted);
    }
}
