package io.lynse.tests.loki;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;
import io.lynse.tests.streams.NumberedEvents;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Identical entries of Loki's push API are stored once. */
@ExtendWith(SharedServers.class)
class RepeatedPushIT {
    private static void push(NumberedEvents events, long from, long to) throws IOException {
        assertThat(events.push(from, to).status()).isEqualTo(204);
    }

    @ParameterizedTest
    @EnumSource
    void aRetryMayBeBatchedDifferently(Layout layout, SharedLayouts layouts) throws IOException {
        var events = new NumberedEvents(layouts.server(layout).api(), "repeated-batches");
        push(events, 0, 40);
        push(events, 0, 40);
        push(events, 10, 20);
        push(events, 30, 60);

        assertThat(events.stored()).isEqualTo(NumberedEvents.numbers(0, 60));
    }

    @ParameterizedTest
    @EnumSource
    void onlyIdenticalEntriesWithATimestampAreDropped(Layout layout, SharedLayouts layouts)
            throws IOException {
        Api api = layouts.server(layout).api();
        var client = new TenantClient(api, "repeated-kinds");
        long time = TenantClient.recentNanos();
        String entry = "['%d','a',{'k':'v','l':'w'}]".formatted(time);
        String untimed = "['0','untimed']";

        client.push("'x':'1','y':'2'", entry, untimed, entry, untimed);
        client.push("'y':'2','x':'1','z':''", "['%d','a',{'l':'w','k':'v'}]".formatted(time));
        assertThat(new NumberedEvents(api, client.tenant()).count()).isEqualTo(3);

        client.push("'x':'1','y':'3'", entry);
        client.push("'x':'1','y':'2','index':'own'", entry);
        client.push("'x':'1','y':'2','k':'v'", "['%d','a',{'l':'w'}]".formatted(time));
        client.push(
                "'x':'1','y':'2'",
                entry.replace("'a'", "'b'"),
                entry.replace("'w'", "'x'"),
                entry.replace("'l':'w'", "'lw':'w'"),
                entry.replace("'" + time, "'" + (time + 1)));
        assertThat(new NumberedEvents(api, client.tenant()).count()).isEqualTo(10);

        var other = new TenantClient(api, "repeated-other");
        other.push("'x':'1','y':'2'", entry);
        assertThat(other.lines("{x=`1`}")).containsExactly("a");
    }

    @Test
    void theWindowSurvivesARestartButNotADeletionOrADrop(@TempDir Path directory)
            throws IOException {
        try (Server node = Server.node(directory)) {
            push(new NumberedEvents(node.api(), "app"), 0, 10);
            push(new NumberedEvents(node.api(), "other"), 0, 10);
        }
        try (Server node = Server.node(directory)) {
            var events = new NumberedEvents(node.api(), "app");
            push(events, 5, 15);
            assertThat(events.stored()).isEqualTo(NumberedEvents.numbers(0, 15));

            node.api().post("/api/v1/query", Map.of("q", "from app n=3 | delete")).orFail("delete");
            assertThat(events.count()).isEqualTo(14);
            push(events, 3, 4);
            push(events, 3, 4);
            assertThat(events.stored()).isEqualTo(NumberedEvents.numbers(0, 15));

            node.api().send("DELETE", "/api/v1/indexes/app", Map.of(), new byte[0]).orFail("drop");
            push(events, 3, 4);
            assertThat(events.stored()).isEqualTo(List.of(3L));

            var other = new NumberedEvents(node.api(), "other");
            push(other, 0, 10);
            assertThat(other.count()).isEqualTo(10);
        }
    }
}
