package io.lynse.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

class TroubleshootingTest {

    @Test
    void everyRowIsCheckedByATest() throws IOException {
        var tests = new StringBuilder();
        try (Stream<Path> files =
                Files.walk(Repository.root().resolve("lynse-cluster-tests/src/test/java"))) {
            for (Path file : files.filter(file -> file.toString().endsWith(".java")).toList()) {
                String source = Files.readString(file);
                if (source.contains("Troubleshooting.assertDocumented(")) tests.append(source);
            }
        }
        assertThat(Troubleshooting.messages().keySet())
                .hasSizeGreaterThan(8)
                .filteredOn(symptom -> tests.indexOf('"' + symptom + '"') < 0)
                .isEmpty();
    }
}
