package io.lynse.shard.metadata;

import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.model.version.FormatLevel;
import io.lynse.model.version.ProductVersion;
import io.lynse.storage.directory.StorageOpenException;
import io.lynse.wire.v1.OwnerSnapshot;

import org.apache.ratis.util.MD5FileUtil;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Finds a Raft snapshot of a newer release before Ratis opens, and possibly repairs, its files. */
public final class RaftSnapshotFormatCheck {
    /** Ratis stores a Raft snapshot as {@code GROUP/sm/snapshot.TERM_INDEX}. */
    private static final int SNAPSHOT_DEPTH = 3;

    private RaftSnapshotFormatCheck() {}

    /**
     * Checks the Raft snapshots in an owner's directory, which need not exist.
     *
     * @throws StorageOpenException if a Raft snapshot has a format level that this build lacks
     */
    public static void requireSupported(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) return;
        try (Stream<Path> files = Files.walk(directory, SNAPSHOT_DEPTH)) {
            for (Path file : files.filter(RaftSnapshotFormatCheck::isRaftSnapshot).toList()) {
                int level = formatLevel(file);
                if (level > FormatLevel.CURRENT.number() && !failsChecksum(file)) {
                    throw new StorageOpenException(
                            ProductVersion.cannotRead("the cluster metadata " + file, level));
                }
            }
        }
    }

    private static boolean isRaftSnapshot(Path file) {
        return String.valueOf(file.getFileName()).matches("snapshot\\.\\d+_\\d+");
    }

    /** A corrupt Raft snapshot says nothing about its release, and Ratis may never load it. */
    private static boolean failsChecksum(Path file) throws IOException {
        var stored = MD5FileUtil.readStoredMd5ForFile(file.toFile());
        return stored != null && !stored.equals(MD5FileUtil.computeMd5ForFile(file.toFile()));
    }

    private static int formatLevel(Path file) throws IOException {
        try {
            return OwnerSnapshot.parseFrom(Files.readAllBytes(file)).getImage().getFormatLevel();
        } catch (InvalidProtocolBufferException corrupt) {
            // Loading the Raft snapshot reports the corruption.
            return FormatLevel.VECTORS.number();
        }
    }
}
