package io.lynse.storage.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.cluster.Lsn;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class CommitLsnFileTest {

    @TempDir Path temporary;

    @Test
    void reopenReturnsHighestCommittedLsn() throws IOException {
        Path file = temporary.resolve("committed");
        assertThat(CommitLsnFile.exists(file)).isFalse();
        CommitLsnFile.create(file, new Lsn(7)).close();
        for (long lsn = 7; lsn < 20; lsn++) {
            try (CommitLsnFile commitFile = CommitLsnFile.open(file)) {
                assertThat(commitFile.committed()).isEqualTo(new Lsn(lsn));
                commitFile.advance(new Lsn(lsn + 1));
                commitFile.advance(new Lsn(3));
                assertThat(commitFile.committed()).isEqualTo(new Lsn(lsn + 1));
            }
        }
        CommitLsnFile.delete(file);
        assertThat(CommitLsnFile.exists(file)).isFalse();
    }

    @Test
    void tornWriteFallsBackToPreviousLsn() throws IOException {
        Path file = temporary.resolve("committed");
        try (CommitLsnFile commitFile = CommitLsnFile.create(file, new Lsn(1))) {
            commitFile.advance(new Lsn(2));
            commitFile.advance(new Lsn(3));
        }
        byte[] intact = Files.readAllBytes(file);
        for (int at = 0; at < intact.length; at++) {
            byte[] torn = intact.clone();
            torn[at] ^= 0x55;
            Files.write(file, torn);
            try (CommitLsnFile commitFile = CommitLsnFile.open(file)) {
                assertThat(commitFile.committed()).isIn(new Lsn(2), new Lsn(3));
            }
        }
        Files.write(file, new byte[5]);
        try (CommitLsnFile commitFile = CommitLsnFile.open(file)) {
            assertThat(commitFile.committed()).isEqualTo(Lsn.NONE);
        }
    }
}
