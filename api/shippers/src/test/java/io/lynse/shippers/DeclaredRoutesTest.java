package io.lynse.shippers;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.http.ingest.IngestService;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.DeclaredRoutes;
import io.lynse.http.routetable.RouteRegistry;
import io.lynse.http.routetable.RouteSource;
import io.lynse.http.routetable.RouteTable;
import io.lynse.http.routetable.Trait;
import io.lynse.shippers.elasticsearch.ElasticsearchProtocol;
import io.lynse.shippers.hec.HecProtocol;
import io.lynse.shippers.loki.LokiPushProtocol;
import io.lynse.shippers.otlp.OtlpListener;
import io.lynse.shippers.otlp.OtlpProtocol;
import io.lynse.tls.Tls;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

/**
 * Checks the declarations of the native controllers, Loki's handlers, the shippers and the shared
 * routes.
 */
class DeclaredRoutesTest {
    private static final RouteTable TABLE =
            RouteRegistry.tableOf(
                    List.of(
                            DeclaredRoutes.controllersUnder("io.lynse.http"),
                            DeclaredRoutes.controllersUnder("io.lynse.loki"),
                            shippers()));

    @ParameterizedTest
    @CsvSource({
        "HEAD,   /head_binary,          READ",
        "HEAD,   /head%5Fbinary,        ADMIN",
        "HEAD,   /head_binary;a,        ADMIN",
        "HEAD,   /filebeat-8.1,         ANY",
        "POST,   /logs/_bulk,           WRITE",
        "POST,   /a/b/c/_bulk,          ADMIN",
        "POST,   /system/events,        WRITE",
        "PUT,    /app/_doc/a%20b,       WRITE",
        "POST,   /compact/_doc/..,      ADMIN",
        "POST,   /compact/_doc/.%2E;a/, ADMIN",
        "POST,   /cluster/events,       ADMIN",
        "POST,   /%63luster/events,     ADMIN",
        "POST,   /cluster/dr%61in,      ADMIN",
        "POST,   /internal/events,      NODE",
        "POST,   /add/../drop_database, ADMIN",
        "DELETE, /add,                  ADMIN",
        "GET,    /healthz/x,            ADMIN",
        "GET,    /internal/x,           NODE"
    })
    void anotherSpellingOrMethodNeverLowersTheAccess(String method, String path, Access access) {
        assertThat(TABLE.find(method, path).access()).isEqualTo(access);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/create_database",
                "/drop_database",
                "/delete_database",
                "/required_collection",
                "/drop_collection",
                "/update_description",
                "/update_collection_description",
                "/build_index",
                "/remove_index",
                "/create_vector_field",
                "/remove_vector_field",
                "/cluster/promote"
            })
    void controlRoutesNeedTheLeader(String path) {
        assertThat(TABLE.find("POST", path).traits())
                .contains(Trait.LEADER_ONLY)
                .doesNotContain(Trait.LONG_RUNNING);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/",
                "/cluster/_bulk",
                "/delete",
                "/show_collections",
                "/cluster_info",
                "/coordinator_status",
                "/compact",
                "/commit",
                "/metrics"
            })
    void dataRoutesAreServedByAnyCoordinator(String path) {
        assertThat(TABLE.find("POST", path).traits()).doesNotContain(Trait.LEADER_ONLY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/snapshot_collection", "/import_collection", "/restore_database"})
    void snapshotRoutesGoToTheLeaderAndMayOutlastTheRequestTimeout(String path) {
        assertThat(TABLE.find("POST", path).traits())
                .contains(Trait.LEADER_ONLY, Trait.LONG_RUNNING);
    }

    @ParameterizedTest
    @CsvSource({
        "GET,  /readyz,                true,  true",
        "GET,  /api/v1/cluster/status, true,  true",
        "POST, /cluster/drain,         true,  true",
        "GET,  /api/v1/collections,    true,  false",
        "POST, /internal/x,            false, true",
        "POST, /cluster/_bulk,         false, false",
        "POST, /create_database,       false, false"
    })
    void onlyOperatorRoutesAreServedWithoutDataRolesOrDuringARestore(
            String method, String path, boolean everyNode, boolean duringRestore) {
        assertThat(TABLE.find(method, path).has(Trait.EVERY_NODE)).isEqualTo(everyNode);
        assertThat(TABLE.find(method, path).has(Trait.DURING_RESTORE)).isEqualTo(duringRestore);
    }

    @Test
    void aReadOrMonitorKeyMayProbeTheRoutesOfACoordinatorOnAnyService() {
        assertThat(TABLE.find("GET", "/cluster_info").access()).isEqualTo(Access.MONITOR);
    }

    @Test
    void aBulkRequestCountsAsAWrite() {
        assertThat(TABLE.find("POST", "/logs/_bulk").traits()).contains(Trait.COUNTS_AS_WRITE);
    }

    @SuppressWarnings("NullAway")
    private static RouteSource shippers() {
        IngestService ingest = null; // No handler runs.
        return new ShipperRouter(
                List.of(
                        new OtlpProtocol(ingest),
                        new LokiPushProtocol(ingest),
                        new HecProtocol(ingest),
                        new ElasticsearchProtocol(ingest, () -> null, "8", _ -> false)),
                new OtlpListener(null, Tls.NONE));
    }
}
