package io.lynse.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.backend.health.HealthCode;
import io.lynse.coordinator.status.NodeState;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.util.stream.Stream;

/** Checks that an operator can look up every code that a coordinator reports. */
class StatusCodesTest {

    @Test
    void troubleshootingListsEveryProblemCodeAndNodeState() throws IOException {
        String page =
                Files.readString(Repository.root().resolve("docs/operations/troubleshooting.md"));

        assertThat(
                        Stream.concat(
                                        Stream.of(ProblemCode.values()),
                                        Stream.concat(
                                                Stream.of(NodeState.values()),
                                                Stream.of(HealthCode.values())))
                                .map(Object::toString)
                                .filter(code -> !page.contains("`" + code + "`")))
                .as("codes that are missing from docs/operations/troubleshooting.md")
                .isEmpty();
    }
}
