package io.lynse.tests.alerts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.backend.status.RestoreSummary;
import io.lynse.config.settings.ApiKeys;
import io.lynse.config.settings.LogApiSettings;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.maintenance.retention.LogDeployment;
import io.lynse.maintenance.retention.LogSettingsService;
import io.lynse.maintenance.retention.SettingsReport;
import io.lynse.maintenance.retention.SettingsSurvey;
import io.lynse.model.cluster.CredentialStatus;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryShard;
import io.lynse.task.TaskFailure;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.config.BeanPostProcessor;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** A coordinator whose survey shows two other nodes. Its clock is 10 minutes ahead of theirs. */
class SurveyedNodesIT {

    private static final String LOOPBACK = "127.0.0.1";
    private static final Duration SKEW = Duration.ofMinutes(10);
    private static final OtherNodes OTHERS = new OtherNodes();

    private static Webhook webhook;
    private static Server member;
    private static Server coordinator;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        webhook = new Webhook();
        member = Server.node(directory.resolve("member"));
        String uri = member.api().base();
        String json =
                Api.JSON.writeValueAsString(
                        Map.of(
                                "shard_groups",
                                List.of(
                                        Map.of(
                                                "name",
                                                "sg0",
                                                "primary",
                                                uri,
                                                "replicas",
                                                List.of())),
                                "metadata_owners",
                                List.of(uri)));
        ClusterConfig config =
                ClusterConfigFile.read(Files.writeString(directory.resolve("cluster.json"), json));
        int port = FreePorts.find(1).getFirst();
        coordinator =
                Server.coordinator(
                        new CoordinatorSettings(
                                config,
                                directory.resolve("cache.json"),
                                ApiKeys.NONE,
                                "leader",
                                Api.at(port).base(),
                                Duration.ofSeconds(30),
                                config.owners(),
                                Server.TIMEOUT),
                        Map.of(
                                "server.address",
                                LOOPBACK,
                                "server.port",
                                port,
                                "lynse.alerts.webhook-url",
                                "http://" + webhook.address()),
                        surveyingOthers(directory.resolve("clock")));
        coordinator.api().callWithRetry("/create_database", Map.of("database_name", "ready"));
    }

    @AfterAll
    static void stop() {
        coordinator.close();
        member.close();
        webhook.close();
    }

    @Test
    void anAlertFiresAlthoughTheLeadersClockIsAhead() throws IOException {
        Api api = coordinator.api();
        Instant agreed = Instant.now().minus(SKEW).minusSeconds(1);
        api.send(
                        "POST",
                        "/api/v1/ingest/raw",
                        Map.of("Content-Type", "text/plain"),
                        (agreed + " crash").getBytes(StandardCharsets.UTF_8))
                .orFail("ingest");
        Map<String, String> rule =
                Map.of("query", "crash", "window", "8m", "interval", "1s", "delay", "0s");

        api.send("PUT", "/api/v1/alerts/rules/Crash", Map.of(), Api.JSON.writeValueAsBytes(rule))
                .orFail("rule");

        webhook.awaitAlert("firing", "Crash");
        assertThat(webhook.alerts).hasSize(1);
    }

    @Test
    void aFailingLoopIsAHealthProblemUntilItSucceeds() throws IOException {
        OTHERS.surveyFails = true;
        try {
            // The servers share this process, and therefore its tasks.
            for (Server server : List.of(coordinator, member)) {
                JsonNode problem = awaitTaskProblems(server, 1).getFirst();
                assertThat(problem.path("severity").asString()).isEqualTo("warning");
                assertThat(problem.path("cause").asString())
                        .contains("lynse-log-settings", "IllegalStateException")
                        .doesNotContain("private");
                assertThat(problem.path("action").asString()).isNotEmpty();
            }
        } finally {
            OTHERS.surveyFails = false;
        }
        awaitTaskProblems(coordinator, 0);
        awaitTaskProblems(member, 0);
    }

    @Test
    void theFailingTaskOfAnotherNodeIsReported() {
        OTHERS.failuresOfB = List.of(new TaskFailure("lynse-retention", "java.lang.Error"));
        try {
            assertThat(awaitTaskProblems(coordinator, 1).getFirst().path("subject").asString())
                    .isEqualTo("b");
        } finally {
            OTHERS.failuresOfB = List.of();
        }
        awaitTaskProblems(coordinator, 0);
    }

    private static List<JsonNode> awaitTaskProblems(Server server, int count) {
        return await().atMost(Server.TIMEOUT)
                .until(() -> taskProblems(server), problems -> problems.size() == count);
    }

    private static List<JsonNode> taskProblems(Server server) throws IOException {
        return server.api()
                .get("/api/v1/cluster/health")
                .json()
                .at("/data/problems")
                .valueStream()
                .filter(problem -> problem.path("code").asString().equals("background_task_failed"))
                .toList();
    }

    private static BeanPostProcessor surveyingOthers(Path clockFile) {
        return new BeanPostProcessor() {
            private @Nullable LogApiSettings settings;

            @Override
            public Object postProcessBeforeInitialization(Object bean, String name) {
                if (bean instanceof LogApiSettings own) settings = own;
                return bean instanceof LogSettingsService && settings != null
                        ? new LogSettingsService(
                                OTHERS,
                                "leader",
                                settings,
                                () -> CredentialStatus.UNKNOWN,
                                clockFile)
                        : bean;
            }
        };
    }

    /** A deployment that records no settings. */
    private static final class OtherNodes implements LogDeployment {
        volatile boolean surveyFails;
        volatile List<TaskFailure> failuresOfB = List.of();

        @Override
        public SettingsSurvey survey(Supplier<SettingsReport> own) {
            if (surveyFails) throw new IllegalStateException("private");
            SettingsReport self = own.get();
            long millis = self.clockMillis() - SKEW.toMillis();
            return new SettingsSurvey(
                    List.of(),
                    List.of(
                            self,
                            new SettingsReport("a", null, null, millis, null),
                            new SettingsReport(
                                    "b",
                                    null,
                                    null,
                                    millis,
                                    null,
                                    failuresOfB,
                                    CredentialStatus.UNKNOWN)),
                    SettingsSurvey.NodeRegistry.PERMANENT);
        }

        @Override
        public @Nullable LogSettings recorded() {
            return null;
        }

        @Override
        public boolean hasStreams() {
            return false;
        }

        @Override
        public boolean expiresRows() {
            return false;
        }

        @Override
        public boolean isKnownEmpty() {
            return false;
        }

        @Override
        public boolean recordsAgreement(SettingsSurvey survey) {
            return false;
        }

        @Override
        public void record(LogSettings settings, Deadline deadline) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<RestoreSummary> restore() {
            return Optional.empty();
        }

        @Override
        public List<QueryShard> shards() {
            return List.of();
        }
    }
}
