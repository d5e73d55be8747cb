package io.lynse.shard.metadata;

import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.SizeInBytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Deletes a Raft log that ends before the latest Raft snapshot. Such a log remains if the process
 * dies after installing the leader's Raft snapshot, but before the log continues past it. All its
 * entries are in the Raft snapshot or were superseded.
 *
 * <p>At startup, Ratis 3.3.0 drops the closed segments of such a log but keeps the open one. The
 * gap then prevents any append, and the owner silently stops following the leader.
 */
final class RaftSnapshotGapRepair {

    private static final Logger log = LoggerFactory.getLogger(RaftSnapshotGapRepair.class);

    private RaftSnapshotGapRepair() {}

    /**
     * Deletes such a log in every group of the directory. Must be called before Raft starts.
     *
     * @throws IOException if the directory cannot be read or written
     */
    static void repair(Path directory, SizeInBytes entryMax) throws IOException {
        for (Path group : files(directory)) {
            long raftSnapshot = newestValidRaftSnapshotIndex(files(group.resolve("sm")));
            List<LogSegmentPath> segments = segments(group.resolve("current"));
            if (segments.isEmpty()
                    || raftSnapshot < 0
                    || lastIndex(segments, entryMax) >= raftSnapshot) {
                continue;
            }
            log.atWarn()
                    .addKeyValue("group", group.getFileName())
                    .addKeyValue("snapshot", raftSnapshot)
                    .log(
                            "metadata log ends before the local snapshot; deleting it and"
                                    + " continuing from the snapshot");
            for (LogSegmentPath segment : segments) Files.delete(segment.getPath());
        }
    }

    /**
     * Returns the last index of the newest Raft snapshot with a valid checksum, or -1 if there is
     * none.
     */
    private static long newestValidRaftSnapshotIndex(List<Path> files) throws IOException {
        long newest = -1;
        for (Path path : files) {
            File file = path.toFile();
            if (!SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(file.getName()).matches()) {
                continue;
            }
            var storedMd5 = MD5FileUtil.readStoredMd5ForFile(file);
            if (storedMd5 == null || !storedMd5.equals(MD5FileUtil.computeMd5ForFile(file))) {
                continue;
            }
            newest =
                    Math.max(
                            newest,
                            SimpleStateMachineStorage.getTermIndexFromSnapshotFile(file)
                                    .getIndex());
        }
        return newest;
    }

    private static List<LogSegmentPath> segments(Path current) throws IOException {
        var segments = new ArrayList<LogSegmentPath>();
        for (Path path : files(current)) {
            LogSegmentPath segment = LogSegmentPath.matchLogSegment(path);
            if (segment != null) segments.add(segment);
        }
        return segments;
    }

    /**
     * Returns the last index in the log. If a segment is unreadable, returns the maximum value,
     * which leaves the decision to Raft.
     */
    private static long lastIndex(List<LogSegmentPath> segments, SizeInBytes entryMax) {
        long[] end = {-1};
        for (LogSegmentPath segment : segments) {
            try {
                LogSegment.readSegmentFile(
                        segment.getPath().toFile(),
                        segment.getStartEnd(),
                        entryMax,
                        CorruptionPolicy.EXCEPTION,
                        null,
                        entry -> end[0] = Math.max(end[0], entry.getIndex()));
            } catch (IOException | IllegalStateException unreadable) {
                return Long.MAX_VALUE;
            }
        }
        return end[0];
    }

    static List<Path> files(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) return List.of();
        try (var files = Files.list(directory)) {
            return files.toList();
        }
    }
}
