package io.lynse.tests.loki;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The header {@code X-Scope-OrgID} on the routes of Loki's API. */
@ExtendWith(SharedServers.class)
class TenantsIT {
    private static final String TENANT = "__tenant_id__";

    /** Pushes one line, which has the word in a label's name and value, and in a field. */
    private static TenantClient tenant(Api api, String id, String app, String word)
            throws IOException {
        var client = new TenantClient(api, id);
        client.push(
                "'app':'%s','host':'%s','%s':'1'".formatted(app, word, word),
                "['%d','%s=1 who=%s']".formatted(TenantClient.recentNanos(), word, word));
        return client;
    }

    @ParameterizedTest
    @EnumSource
    void everyRouteReadsOnlyTheTenant(Layout layout, SharedLayouts layouts) throws IOException {
        Api api = layouts.server(layout).api();
        TenantClient first = tenant(api, "routes", "tenants", "amber");
        TenantClient second = tenant(api, "routes-2", "tenants", "birch");
        var none = new TenantClient(api, "fake");
        String logs = "{app=`tenants`, host!=``}";
        // Equal parameters let the requests of the tenants meet in the result cache.
        long end = TenantClient.recentNanos() + 120_000_000_000L;
        for (String route :
                List.of(
                        "query_range",
                        "query",
                        "labels",
                        "label/host/values",
                        "series",
                        "detected_labels",
                        "detected_fields",
                        "detected_field/who/values",
                        "index/volume",
                        "index/volume_range",
                        "patterns")) {
            String query = route.equals("query") ? "count_over_time(" + logs + "[1h])" : logs;
            Object[] parameters = {
                "query", query, "end", end, "time", end, "start", end - 600_000_000_000L
            };
            assertThat(none.get(route, parameters).toString())
                    .as(route)
                    .containsAnyOf("amber", "birch");
            assertThat(first.get(route, parameters).toString())
                    .as(route)
                    .contains("amber")
                    .doesNotContain("birch");
            assertThat(second.get(route, parameters).toString())
                    .as(route)
                    .contains("birch")
                    .doesNotContain("amber");
        }
        assertThat(first.get("index/stats", "query", logs).path("entries").asInt()).isOne();
        assertThat(first.lines("{index=`routes-2`}")).isEmpty();
        assertThat(new TenantClient(api, "routes-3").lines(logs)).isEmpty();
        assertThat(none.lines("{index=`routes-2`}")).containsExactly("birch=1 who=birch");
    }

    @ParameterizedTest
    @EnumSource
    void aTailFollowsOnlyTheTenant(Layout layout, SharedLayouts layouts) throws IOException {
        Api api = layouts.server(layout).api();
        tenant(api, "tail-2", "tenant-tail", "amber");
        tenant(api, "tail-1", "tenant-tail", "birch");
        try (var tail =
                new TailClient(
                        api,
                        Map.of(TenantClient.HEADER, "tail-1"),
                        "query",
                        "{app=`tenant-tail`}")) {
            // The same host and time slice give the same shard group, which delivers in order.
            tenant(api, "tail-2", "tenant-tail", "cedar");
            tenant(api, "tail-1", "tenant-tail", "cedar");

            assertThat(tail.awaitEntries(2))
                    .extracting(entry -> entry.label("index") + " " + entry.label("host"))
                    .containsExactly("tail-1 birch", "tail-1 cedar");
        }
    }

    @ParameterizedTest
    @EnumSource
    void severalTenantsAreSeparatedByALabel(Layout layout, SharedLayouts layouts)
            throws IOException {
        Api api = layouts.server(layout).api();
        for (String id : List.of("joint-1", "joint-2", "joint-3"))
            tenant(api, id, "joint", "amber");
        var both = new TenantClient(api, "joint-2|joint-1|joint-2");
        String logs = "{app=`joint`}";

        assertThat(both.entries(logs))
                .extracting(entry -> entry.label(TENANT))
                .containsExactlyInAnyOrder("joint-1", "joint-2");
        assertThat(both.entries("{__tenant_id__=~`joint-[23]`}"))
                .extracting(entry -> entry.label(TENANT))
                .containsExactly("joint-2");
        for (String query :
                List.of(
                        "count_over_time({app=`joint`}[1h])",
                        "sum by (__tenant_id__) (count_over_time({app=`joint`}[1h]))",
                        "sum by (__tenant_id__) (count_over_time({app=`joint`} | keep app [1h]))"))
            assertThat(both.get("query", "query", query).findValuesAsString(TENANT))
                    .as(query)
                    .containsExactlyInAnyOrder("joint-1", "joint-2");
        String total = "sum without (__tenant_id__) (count_over_time({app=`joint`}[1h]))";
        assertThat(both.get("query", "query", total).at("/data/result/0/value/1").asString())
                .isEqualTo("2");
        assertThat(both.get("series", "match[]", logs).findValuesAsString(TENANT))
                .containsExactlyInAnyOrder("joint-1", "joint-2");
        assertThat(both.get("labels").toString()).contains(TENANT);
        assertThat(both.get("label/__tenant_id__/values").path("data"))
                .hasToString("[\"joint-1\",\"joint-2\"]");

        var one = new TenantClient(api, "joint-1");
        assertThat(one.get("labels").toString()).doesNotContain(TENANT);
        assertThat(one.get("query_range", "query", "{index=`joint-1`}").toString())
                .contains("amber")
                .doesNotContain(TENANT);
    }

    @ParameterizedTest
    @EnumSource
    void theLabelIndexIsTheClientsIfItDoesNotSelectTheStream(Layout layout, SharedLayouts layouts)
            throws IOException {
        Api api = layouts.server(layout).api();
        String entry = "['" + TenantClient.recentNanos() + "','%s']";
        var none = new TenantClient(api, "fake");
        var tenant = new TenantClient(api, "indexed");
        none.push("'index':'indexed logs'", entry.formatted("invalid name"));
        none.push("'index':'indexed-web'", entry.formatted("own stream"));
        tenant.push("'index':'indexed-web'", entry.formatted("of the tenant"));

        assertThat(none.lines("{index=`indexed logs`}")).containsExactly("invalid name");
        assertThat(none.lines("{index=`indexed-web`}")).containsExactly("own stream");
        assertThat(tenant.lines("{index=`indexed-web`}")).containsExactly("of the tenant");
        assertThat(tenant.get("label/index/values").path("data")).hasToString("[\"indexed-web\"]");
    }

    @ParameterizedTest
    @EnumSource
    void otlpRecordsBelongToTheTenant(Layout layout, SharedLayouts layouts) throws IOException {
        var client = new TenantClient(layouts.server(layout).api(), "tenant-otlp");
        client.post(
                        "/otlp/v1/logs",
                        """
                        {'resourceLogs':[{'scopeLogs':[{'logRecords':[{'timeUnixNano':'%d','body':{'stringValue':'a'}}]}],
                        'resource':{'attributes':[{'key':'service.name','value':{'stringValue':'shop'}}]}}]}
                        """
                                .formatted(TenantClient.recentNanos()))
                .orFail("export");

        assertThat(client.lines("{service_name=`shop`}")).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "routes*", "a,b", "a(b)", "a..b", "a|", "a| b", "fake|a"})
    void aTenantThatIsNoStreamNameIsRefused(String id, SharedLayouts layouts) throws IOException {
        var client = new TenantClient(layouts.standalone().api(), id);
        for (ApiResponse response :
                List.of(
                        client.send("labels"),
                        client.post(LokiClient.PREFIX + "push", "{'streams':[]}"))) {
            assertThat(response.status()).isEqualTo(400);
            assertThat(response.text()).startsWith(TenantClient.HEADER);
        }
    }

    @Test
    void theHeaderNeverWidensAKey(@TempDir Path directory) throws IOException {
        String admin = "admin-key-0123456789";
        String limited = "limited-key-0123456789";
        Path keys =
                Files.writeString(
                        directory.resolve("keys"),
                        "operator admin %s\nteam read,write %s streams=team-*\n"
                                .formatted(admin, limited));
        try (Server node =
                Server.node(
                        directory.resolve("data"),
                        Map.of("lynse.http.api-keys-file", keys.toString()))) {
            tenant(node.api().withKey(admin), "secret", "a", "amber");
            Api api = node.api().withKey(limited);
            tenant(api, "team-1", "a", "birch");
            tenant(api, "team-2", "a", "cedar");

            assertThat(new TenantClient(api, "secret").lines("{app=`a`}")).isEmpty();
            for (String header : List.of("team-1", "secret|team-1"))
                assertThat(new TenantClient(api, header).lines("{app=`a`}"))
                        .containsExactly("birch=1 who=birch");
            assertThat(new TenantClient(api, "fake").lines("{app=`a`}")).hasSize(2);
            String push = "{'streams':[{'stream':{'index':'team-1'},'values':[['0','a']]}]}";
            assertThat(
                            new TenantClient(api, "secret")
                                    .post(LokiClient.PREFIX + "push", push)
                                    .status())
                    .isEqualTo(400);
            assertThat(new TenantClient(node.api(), "secret").send("labels").status())
                    .isEqualTo(401);
        }
    }
}
