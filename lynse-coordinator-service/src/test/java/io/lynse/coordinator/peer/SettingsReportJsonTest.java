package io.lynse.coordinator.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.maintenance.retention.SettingsReport;
import io.lynse.model.cluster.CredentialStatus;
import io.lynse.task.TaskFailure;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;

class SettingsReportJsonTest {

    @Test
    void carriesFailingTasksAndCredentialStatusToOtherNodes() {
        var report =
                new SettingsReport(
                        "a",
                        null,
                        null,
                        5,
                        null,
                        List.of(new TaskFailure("t1", "E"), new TaskFailure("t2", "F")),
                        new CredentialStatus("k", "f", "t", Instant.ofEpochSecond(9)));

        assertThat(SettingsReportJson.decode(SettingsReportJson.encode(report))).isEqualTo(report);
    }

    @Test
    void theReportOfAnOlderReleaseHasNoFailingTasks() {
        byte[] body = "{\"node\":\"a\",\"clock_millis\":5}".getBytes(StandardCharsets.UTF_8);

        assertThat(SettingsReportJson.decode(body).taskFailures()).isEmpty();
        assertThat(SettingsReportJson.decode(body).credentials())
                .isEqualTo(CredentialStatus.UNKNOWN);
    }
}
