package io.lynse.shard.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;

class DeletionGuardTest {

    @TempDir Path directory;

    @BeforeEach
    void observeAPlacement() {
        assertThat(restart().observe(placement(10, 5, "a1 b4"))).isTrue();
    }

    // A member is the letter of its host, followed by its serial.
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    the same image                         | 10 | 5 | a1 b4    | true  | false
                    a member was retired                   | 11 | 5 | a1       | true  | false
                    all members were replaced              | 50 | 9 | c5 d8    | true  | false
                    a lagging cache                        |  8 | 4 | a1 c2    | false | false
                    the counter has decreased              | 20 | 4 | a1       | false | true
                    a retired member has returned          | 20 | 9 | a1 c2 d8 | false | true
                    a serial was assigned again            | 20 | 9 | a1 c4    | false | true
                    an older version has another history   |  9 | 5 | a1 c4    | false | true
                    the same version has different members | 10 | 5 | a1       | false | true
                    """)
    void decides(
            String when,
            long version,
            long nextSerial,
            String members,
            boolean deletes,
            boolean suspended) {
        assertThat(restart().observe(placement(version, nextSerial, members))).isEqualTo(deletes);
        assertThat(restart().isSuspended()).isEqualTo(suspended);
    }

    @Test
    void aSuspensionLastsUntilItsFileIsRemoved() throws IOException {
        restart().observe(placement(20, 9, "a1 c2"));
        DeletionGuard guard = restart();
        assertThat(guard.observe(placement(30, 10, "a1 d9"))).isFalse();

        Files.delete(directory.resolve("keep-members"));

        assertThat(guard.observe(placement(30, 10, "a1 d9"))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"9, false", "1000005, true"})
    void aRecoveryThatDropsAMemberSuspendsDeletions(long nextSerial, boolean suspended) {
        restart().suspendAfterRecovery(placement(1_000_010, nextSerial, "b4"));

        assertThat(restart().isSuspended()).isEqualTo(suspended);
    }

    @Test
    void aCorruptPlacementSuspendsDeletions() throws IOException {
        Path file = directory.resolve("placement");
        Files.writeString(file, Files.readString(file).replace("g00-4", "g00-3"));

        assertThat(restart().observe(placement(11, 5, "a1"))).isFalse();
    }

    @Test
    void aFailedWriteOfThePlacementDoesNotBlockDeletions() throws IOException {
        Files.createDirectory(directory.resolve("placement.tmp"));

        assertThat(restart().observe(placement(11, 5, "a1"))).isTrue();
    }

    @Test
    void aFailedWriteOfTheSuspensionKeepsTheEvidence() throws IOException {
        Files.createDirectory(directory.resolve("keep-members.tmp"));

        assertThat(restart().observe(placement(20, 9, "a1 c2"))).isFalse();
        assertThat(restart().observe(placement(20, 9, "a1 c2"))).isFalse();
    }

    private DeletionGuard restart() {
        var guard = new DeletionGuard(directory);
        guard.load();
        return guard;
    }

    private static KnownPlacement placement(long version, long nextSerial, String members) {
        return new KnownPlacement(
                version,
                nextSerial,
                Arrays.stream(members.split(" "))
                        .map(member ->
                                "grpc://" + member.charAt(0) + ":9400/g00-" + member.substring(1))
                        .collect(Collectors.toSet()));
    }
}
