package io.lynse.tests.processes.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class BuiltJarsE2E {

    /** Otherwise the launcher would rebuild the jar at each start, and reuse an older AOT cache. */
    @ParameterizedTest
    @ValueSource(strings = {"lynse-node", "lynse-shard-service", "lynse-coordinator-service"})
    void aJarIsNotOlderThanItsProjectFile(String module) throws IOException {
        Path folder = Repository.root().resolve(module);

        assertThat(Files.getLastModifiedTime(folder.resolve("target/" + module + "-app.jar")))
                .isGreaterThanOrEqualTo(Files.getLastModifiedTime(folder.resolve("pom.xml")));
    }
}
