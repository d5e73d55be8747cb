package io.lynse.tests.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.Lsn;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.RealNode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A byte is corrupt in a part of the primary's log that only its lagging replica needs. No other member can become the primary. */
class DamagedLogIT {

    private static final int ROWS_AT_ONCE = 500;
    private static final int DIMENSION = 1024; // 2 MB per batch
    private static final int BEHIND_THE_FIRST = 3_000_000; // a byte offset in the log, after the first batch

    @TempDir
    Path folder;

    private RealGroup group;
    private RealNode primary;
    private RealNode replica;
    private int rows;

    @BeforeEach
    void begin() throws IOException {
        group = new RealGroup(folder, FreePorts.find(2), settings -> settings);
        primary = group.nodes.getFirst();
        replica = group.nodes.getLast();
        group.show();
        group.create(primary);
        write();
        ReplicationIT.active(group);
        replica.stop();
        while (Files.notExists(segment(3))) write();
        primary.engine().checkpoint();
        assertThat(primary.engine().log().firstLsn()).as("the log is retained for the replica").isEqualTo(new Lsn(1));
    }

    @AfterEach
    void end() {
        group.close();
    }

    @Test
    void aReplicaThatNeedsItTakesFilesAndThePrimaryLeadsOn() throws IOException {
        damage(segment(1));
        replica.start();
        group.show();
        ReplicationIT.active(group);
        ReplicationIT.settled(group, rows);
        assertThat(primary.see(null).leads()).isTrue();
        assertThat(primary.engine().log().firstLsn()).isGreaterThan(new Lsn(1));
    }

    @Test
    void aStartGoesOnWithoutIt() throws IOException {
        primary.stop();
        damage(segment(1));
        primary.start();
        assertThat(primary.engine().quarantine()).isNull();
        group.promote(primary);
        group.show();
        replica.start();
        group.show();
        ReplicationIT.active(group);
        ReplicationIT.settled(group, rows);
    }

    private void write() {
        primary.write(group.fence(), group.rows(rows, ROWS_AT_ONCE, DIMENSION)).join();
        rows += ROWS_AT_ONCE;
    }

    private Path segment(int number) {
        return primary.directory().resolve("log").resolve("%010d.wal".formatted(number));
    }

    private static void damage(Path segment) throws IOException {
        try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(BEHIND_THE_FIRST);
            int was = file.read();
            file.seek(BEHIND_THE_FIRST);
            file.write(was ^ 1);
        }
    }
}
