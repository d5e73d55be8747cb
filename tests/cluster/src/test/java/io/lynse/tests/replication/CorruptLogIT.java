package io.lynse.tests.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.cluster.Lsn;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.RealNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A byte is corrupt in a part of the primary's log that only its lagging replica needs. No other
 * member can become the primary.
 */
class CorruptLogIT {

    private static final int BATCH_ROWS = 500;
    private static final int DIMENSION = 1024; // 2 MB per batch
    // The first two segments of a log are small. The offset is in the third, after the first batch.
    private static final int CORRUPT_SEGMENT = 3;
    private static final int CORRUPT_OFFSET = 3_000_000;

    @TempDir Path directory;

    private RealGroup group;
    private RealNode primary;
    private RealNode replica;
    private int rows;
    private Lsn firstMissing;

    @BeforeEach
    void start() throws IOException {
        group = new RealGroup(directory, FreePorts.find(2), settings -> settings);
        primary = group.nodes.getFirst();
        replica = group.nodes.getLast();
        group.sendAssignment();
        group.createCollection(primary);
        write();
        ReplicationIT.awaitAllInSync(group);
        firstMissing = replica.engine().log().lastLsn().next();
        replica.stop();
        while (Files.notExists(segment(CORRUPT_SEGMENT + 2))) write();
        primary.engine().checkpoint();
        assertThat(primary.engine().log().firstLsn())
                .as("the log is retained for the replica")
                .isLessThanOrEqualTo(firstMissing);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void replicaThatNeedsCorruptEntriesIsRebuiltAndPrimaryStays() throws IOException {
        corrupt(segment(CORRUPT_SEGMENT));
        replica.start();
        group.sendAssignment();
        ReplicationIT.awaitAllInSync(group);
        ReplicationIT.assertConverged(group, rows);
        assertThat(primary.probe(null).leads()).isTrue();
        assertThat(primary.engine().log().firstLsn()).isGreaterThan(firstMissing);
    }

    @Test
    void primaryStartsDespiteCorruptOldSegment() throws IOException {
        primary.stop();
        corrupt(segment(CORRUPT_SEGMENT));
        primary.start();
        assertThat(primary.engine().quarantine()).isNull();
        group.promote(primary);
        group.sendAssignment();
        replica.start();
        group.sendAssignment();
        ReplicationIT.awaitAllInSync(group);
        ReplicationIT.assertConverged(group, rows);
    }

    private void write() {
        primary.write(group.fence(), group.addRowsEntry(rows, BATCH_ROWS, DIMENSION)).join();
        rows += BATCH_ROWS;
    }

    private Path segment(int number) {
        return primary.directory().resolve("log").resolve("%010d.wal".formatted(number));
    }

    private static void corrupt(Path segment) throws IOException {
        try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(CORRUPT_OFFSET);
            int original = file.read();
            file.seek(CORRUPT_OFFSET);
            file.write(original ^ 1);
        }
    }
}
