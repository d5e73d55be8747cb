package io.lynse.tests.growth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs {@code lynse cluster reshard} for the collection, and reads the state of its resharding. */
record ReshardCommand(Path directory, Node server, Items items) {
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** Starts the command as a process. */
    LynseProcess start(String... flags) throws IOException {
        var arguments =
                new ArrayList<>(
                        List.of(
                                "cluster",
                                "reshard",
                                Items.DATABASE + "/" + Items.NAME,
                                "--url",
                                server.uri()));
        arguments.addAll(List.of(flags));
        return LynseProcess.start("reshard", directory, Map.of(), arguments);
    }

    /** Runs a command that must succeed. */
    void run(String... flags) throws IOException {
        try (LynseProcess command = start(flags)) {
            assertThat(command.awaitExit()).as(command::output).isZero();
        }
    }

    /** Returns the collection's entry of the list of reshardings, or a missing node. */
    JsonNode state() {
        return items.get("/cluster/reshard").requiredAt("/params/reshardings").path(0);
    }

    void assertNotSwitched() {
        assertThat(state().required("switched").asBoolean()).as("switched").isFalse();
    }

    void awaitGracePeriod() {
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .untilAsserted(() ->
                        assertThat(state().path("stage").asString(""))
                                .as("%s", state())
                                .isEqualTo("grace_period"));
    }

    void awaitEnd() {
        await().atMost(TIMEOUT).pollInSameThread().until(this::state, JsonNode::isMissingNode);
    }
}
