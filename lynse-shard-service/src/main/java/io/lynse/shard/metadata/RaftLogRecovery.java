package io.lynse.shard.metadata;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Verifies the Raft log before Ratis opens it, and truncates a torn tail.
 *
 * <p>A crash during an append leaves a partial entry at the end of the open segment. That entry was
 * never fsynced, so it was never acknowledged and can be dropped. Ratis 3.3.0 drops it only if the
 * file ends inside the entry. Segments are preallocated, so Ratis usually finds a wrong checksum
 * instead and refuses to start. Its {@code WARN_AND_RETURN} policy is no alternative: it also drops
 * every entry after a corrupt one.
 */
final class RaftLogRecovery {

    private static final Logger log = LoggerFactory.getLogger(RaftLogRecovery.class);

    private RaftLogRecovery() {}

    /** The index range in a segment's file name. The open segment has no last index. */
    private record SegmentFile(Path path, long firstIndex, OptionalLong lastIndex) {

        private static final Pattern NAME =
                Pattern.compile("log_inprogress_(\\d+)|log_(\\d+)-(\\d+)");

        static Optional<SegmentFile> parse(Path path) {
            Matcher name = NAME.matcher(path.getFileName().toString());
            if (!name.matches()) return Optional.empty();
            if (name.group(1) != null) {
                return Optional.of(
                        new SegmentFile(path, Long.parseLong(name.group(1)), OptionalLong.empty()));
            }
            OptionalLong lastIndex = OptionalLong.of(Long.parseLong(name.group(3)));
            return Optional.of(new SegmentFile(path, Long.parseLong(name.group(2)), lastIndex));
        }
    }

    /**
     * Recovers the log of every Raft group in the directory.
     *
     * @throws IllegalStateException if a segment is corrupt; that file is left unchanged
     * @throws IOException if the directory cannot be read or written
     */
    static void recover(Path directory) throws IOException {
        for (Path group : RaftSnapshotGapRepair.files(directory)) {
            List<SegmentFile> segments =
                    RaftSnapshotGapRepair.files(group.resolve("current")).stream()
                            .flatMap(path -> SegmentFile.parse(path).stream())
                            .sorted(Comparator.comparingLong(SegmentFile::firstIndex))
                            .toList();
            for (int i = 0; i < segments.size(); i++) {
                recover(segments.get(i), i + 1 < segments.size() ? segments.get(i + 1) : null);
            }
        }
    }

    private static void recover(SegmentFile name, @Nullable SegmentFile successor)
            throws IOException {
        Path file = name.path();
        byte[] bytes = Files.readAllBytes(file);
        RaftSegment segment = RaftSegment.scan(bytes);
        long nextIndex = name.firstIndex() + segment.entries();
        boolean open = name.lastIndex().isEmpty();
        if (open && segment.tail() == RaftSegment.Tail.EMPTY) return;
        if (!open && nextIndex > name.lastIndex().getAsLong()) return;
        // To remove a conflicting suffix, Ratis truncates the file and then renames it. A crash in
        // between leaves a
        // segment that ends exactly after an entry, has fewer entries than its name says, and
        // leaves no gap in the log.
        boolean leavesNoGap = successor == null || successor.firstIndex() == nextIndex;
        if (!open && leavesNoGap && segment.entries() > 0 && segment.validBytes() == bytes.length) {
            Files.move(
                    file, file.resolveSibling("log_" + name.firstIndex() + "-" + (nextIndex - 1)));
            return;
        }
        if (!open || successor != null || segment.tail() == RaftSegment.Tail.CORRUPT) {
            throw new IllegalStateException(
                    "Raft log segment "
                            + file
                            + " is corrupt at byte "
                            + segment.validBytes()
                            + " (entry "
                            + nextIndex
                            + "). To repair it, see \"A torn or corrupt Raft log\" in"
                            + " docs/operations/metadata.md");
        }
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(segment.validBytes()); // Ratis deletes a segment that has no entries.
            channel.force(true);
        }
        log.atWarn()
                .addKeyValue("file", file)
                .addKeyValue("offset", segment.validBytes())
                .addKeyValue("index", nextIndex)
                .log("truncated a torn entry at the end of the Raft log");
    }
}
