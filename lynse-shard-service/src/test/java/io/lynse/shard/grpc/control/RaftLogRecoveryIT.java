package io.lynse.shard.grpc.control;

import static io.lynse.shard.grpc.control.OwnerCluster.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.CodedInputStream;

import io.lynse.error.LynseException;
import io.lynse.metadata.Command;
import io.lynse.metadata.wire.CommandWire;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.shard.metadata.OwnerSettings;
import io.lynse.wire.v1.OwnerEntry;
import io.lynse.wire.v1.ReadImageReply;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;
import org.springframework.util.FileSystemUtils;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Starts a metadata owner on Raft logs that Ratis wrote and the test then tore or corrupted. */
class RaftLogRecoveryIT {

    private static final OwnerSettings SINGLE_OWNER =
            new OwnerSettings(Duration.ofMillis(50), 10_000);
    private static final int PREALLOCATED = 1 << 20;
    private static final String KEPT = "kept";
    // The entry's length then needs two bytes.
    private static final String LAST = "last-" + "x".repeat(100);

    static final List<Arguments> TORN_ENTRIES =
            List.of(
                    edit("partial length", segment -> segment.prefix(segment.last() + 1)),
                    edit(
                            "partial length, then zeros",
                            segment -> segment.zeroed(segment.last() + 1, segment.end())),
                    edit("partial body", segment -> segment.prefix(segment.last() + 40)),
                    edit(
                            "partial body, then zeros",
                            segment -> segment.zeroed(segment.last() + 40, segment.end())),
                    edit(
                            "partial checksum, then zeros",
                            segment -> segment.zeroed(segment.end() - 3, segment.end())),
                    edit("wrong checksum", segment -> segment.flipped(segment.end() - 1)),
                    edit(
                            "only the end of the entry",
                            segment -> segment.zeroed(segment.last(), segment.last() + 40)));

    static final List<Arguments> TORN_NEW_SEGMENTS =
            List.of(
                    arguments("empty file", "", 0),
                    arguments("only zeros", "", PREALLOCATED),
                    arguments("partial header", "Raft", 4),
                    arguments("partial header, then zeros", "Raft", PREALLOCATED),
                    arguments("wrong header", "Ra??????", PREALLOCATED),
                    arguments("partial first entry", "RaftLog1\40\b\1", PREALLOCATED));

    static final List<Arguments> CORRUPT_MIDDLES =
            List.of(
                    edit("header", segment -> segment.flipped(2)),
                    edit("body", segment -> segment.flipped(segment.previous() + 10)),
                    edit("checksum", segment -> segment.flipped(segment.last() - 1)),
                    edit(
                            "zeroed entry",
                            segment -> segment.zeroed(segment.previous(), segment.last())),
                    edit(
                            "length beyond the end of the file",
                            segment -> {
                                byte[] bytes = segment.prefix(segment.end());
                                bytes[segment.previous()] = (byte) 0xFF;
                                bytes[segment.previous() + 1] = 0x7F;
                                return bytes;
                            }));

    @TempDir static Path template;
    @TempDir Path directory;
    private OwnerCluster cluster;

    /** A segment file with the offsets of its entries, followed by the offset of their end. */
    private record Segment(Path path, List<Integer> offsets, byte[] bytes) {

        static Segment openIn(Path disk) throws IOException {
            Path path = find(disk, "log_inprogress_").getFirst();
            byte[] bytes = Files.readAllBytes(path);
            var offsets = new ArrayList<>(List.of(8));
            while (offsets.getLast() < bytes.length && bytes[offsets.getLast()] != 0) {
                var input =
                        CodedInputStream.newInstance(
                                bytes, offsets.getLast(), bytes.length - offsets.getLast());
                offsets.add(
                        offsets.getLast()
                                + input.readRawVarint32()
                                + input.getTotalBytesRead()
                                + 4);
            }
            return new Segment(path, offsets, Arrays.copyOf(bytes, PREALLOCATED));
        }

        int end() {
            return offsets.getLast();
        }

        int last() {
            return offsets.get(offsets.size() - 2);
        }

        int previous() {
            return offsets.get(offsets.size() - 3);
        }

        byte[] prefix(int length) {
            return Arrays.copyOf(bytes, length);
        }

        byte[] zeroed(int from, int to) {
            byte[] copy = bytes.clone();
            Arrays.fill(copy, from, to, (byte) 0);
            return copy;
        }

        byte[] flipped(int offset) {
            byte[] copy = bytes.clone();
            copy[offset] ^= 1;
            return copy;
        }

        /** Closes the segment as Ratis does, and returns its new path. */
        Path finish() throws IOException {
            Files.write(path, prefix(end()));
            return Files.move(
                    path, path.resolveSibling("log_" + firstIndex() + "-" + (nextIndex() - 1)));
        }

        Path successor() {
            return path.resolveSibling("log_inprogress_" + nextIndex());
        }

        private long firstIndex() {
            return Long.parseLong(path.getFileName().toString().replace("log_inprogress_", ""));
        }

        private long nextIndex() {
            return firstIndex() + offsets.size() - 1;
        }
    }

    @BeforeAll
    static void writeLog() throws IOException {
        try (var writer = new OwnerCluster(template)) {
            var node = writer.form("a").getFirst();
            node.propose(new Command.CreateDatabase(KEPT));
            node.propose(new Command.CreateDatabase(LAST));
        }
    }

    @BeforeEach
    void copyLog() throws IOException {
        FileSystemUtils.copyRecursively(template, directory);
        cluster = new OwnerCluster(directory, SINGLE_OWNER);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest(name = "{0}")
    @FieldSource("TORN_ENTRIES")
    void aTornLastEntryIsTruncated(String kind, Function<Segment, byte[]> tear) throws IOException {
        Segment segment = afterCrash(directory);
        Files.write(segment.path(), tear.apply(segment));

        assertStartsWith(KEPT);
    }

    @ParameterizedTest(name = "{0}")
    @FieldSource("TORN_NEW_SEGMENTS")
    void aTornNewSegmentIsDropped(String kind, String content, int length) throws IOException {
        Segment segment = afterCrash(directory);
        segment.finish();
        Files.write(
                segment.successor(),
                Arrays.copyOf(content.getBytes(StandardCharsets.US_ASCII), length));

        assertStartsWith(KEPT, LAST);
    }

    /** The readers race with the election, so that some reads begin just before it ends. */
    @RepeatedTest(3)
    void aSoleOwnerConfirmsNoReadBeforeItHasReplayedItsLog() throws Exception {
        afterCrash(directory);
        var node = cluster.add("a");
        var readers =
                Collections.<Callable<ReadImageReply>>nCopies(16, () -> firstConfirmedRead(node));

        try (var threads = Executors.newFixedThreadPool(readers.size())) {
            for (var read : threads.invokeAll(readers, 2, TimeUnit.MINUTES)) {
                assertThat(read.get().hasImage()).as("the read has an image").isTrue();
                assertThat(ImageWire.image(read.get().getImage()).databases())
                        .containsExactlyInAnyOrder(KEPT, LAST);
            }
        }
    }

    private static ReadImageReply firstConfirmedRead(OwnerCluster.Node node) {
        while (true) {
            try {
                return node.readInProcess();
            } catch (LynseException | CompletionException unconfirmed) {
                if (Thread.currentThread().isInterrupted()) throw unconfirmed;
            }
        }
    }

    @Test
    void aRaftSnapshotSuppliesATornEntryThatItCovers() throws IOException {
        Segment segment = Segment.openIn(directory);
        Files.write(segment.path(), segment.zeroed(segment.end() - 3, segment.end()));

        assertStartsWith(KEPT, LAST);
    }

    @Test
    void aLastSegmentThatWasTruncatedButNotRenamedOpens() throws IOException {
        Segment segment = afterCrash(directory);
        Path misnamed = Files.write(segment.finish(), segment.prefix(segment.last()));

        assertStartsWith(KEPT);
        assertThat(misnamed).doesNotExist();
    }

    @Test
    void aFollowerGetsItsTornEntryFromTheLeader(@TempDir Path disks) throws IOException {
        try (var three = new OwnerCluster(disks)) {
            var nodes = three.form("a", "b", "c");
            var leader = leader(nodes);
            var follower = nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
            leader.propose(new Command.CreateDatabase(LAST));
            awaitDatabases(follower, LAST);
            follower.stop();
            Segment segment = afterCrash(follower.disk);
            Files.write(segment.path(), segment.zeroed(segment.end() - 3, segment.end()));

            follower.start();
            leader.propose(new Command.CreateDatabase("new"));

            awaitDatabases(follower, LAST, "new");
        }
    }

    @ParameterizedTest(name = "{0}")
    @FieldSource("CORRUPT_MIDDLES")
    void corruptionBeforeTheLastEntryIsAnError(String kind, Function<Segment, byte[]> corrupt)
            throws IOException {
        Segment segment = afterCrash(directory);

        assertStartFails(segment.path(), corrupt.apply(segment));
    }

    @ParameterizedTest(name = "{0}")
    @FieldSource({"TORN_ENTRIES", "CORRUPT_MIDDLES"})
    void corruptionInAClosedSegmentIsAnError(String kind, Function<Segment, byte[]> corrupt)
            throws IOException {
        Segment segment = afterCrash(directory);

        assertStartFails(segment.finish(), corrupt.apply(segment));
    }

    @Test
    void aClosedSegmentThatLacksAnEntryBeforeTheNextSegmentIsAnError() throws IOException {
        Segment segment = afterCrash(directory);
        Files.writeString(segment.successor(), "RaftLog1");

        assertStartFails(segment.finish(), segment.prefix(segment.last()));
    }

    private void assertStartsWith(String... databases) throws IOException {
        var node = cluster.add("a");
        assertThat(node.read().databases()).containsExactlyInAnyOrder(databases);

        var create =
                OwnerEntry.newBuilder()
                        .setCommand(CommandWire.command(new Command.CreateDatabase("new")));
        node.propose(1000, create.build()); // The log already has the low proposal ids.
        node.stop();
        node.start();
        assertThat(node.read().databases())
                .contains(databases)
                .contains("new")
                .hasSize(databases.length + 1);
    }

    private void assertStartFails(Path file, byte[] content) throws IOException {
        Files.write(file, content);

        assertThatThrownBy(() -> cluster.add("a"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(file.toString());
        assertThat(Files.readAllBytes(file)).isEqualTo(content);
    }

    private static void awaitDatabases(OwnerCluster.Node node, String... databases) {
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() ->
                        assertThat(node.readLocal())
                                .isNotNull()
                                .satisfies(image ->
                                        assertThat(image.databases())
                                                .containsExactlyInAnyOrder(databases)));
    }

    /** Deletes the Raft snapshot that a clean stop writes and a crash does not. */
    private static Segment afterCrash(Path disk) throws IOException {
        for (Path raftSnapshot : find(disk, "snapshot.")) Files.delete(raftSnapshot);
        return Segment.openIn(disk);
    }

    private static List<Path> find(Path disk, String prefix) throws IOException {
        try (var files = Files.walk(disk)) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix)).toList();
        }
    }

    private static Arguments edit(String kind, Function<Segment, byte[]> edit) {
        return arguments(kind, edit);
    }
}
