package io.lynse.shard.host;

import io.lynse.files.DurableFiles;
import io.lynse.files.FileTrees;
import io.lynse.model.cluster.NodeId;
import io.lynse.shard.metadata.RaftSnapshotFormatCheck;
import io.lynse.storage.directory.AtomicFile;
import io.lynse.storage.directory.DataDirectory;
import io.lynse.storage.directory.VersionedMagic;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The locked data directory of a host.
 *
 * <pre>
 *   lynse.lock, node.id       see {@link DataDirectory}
 *   host                      see {@link HostIdentity}
 *   placement, keep-members   see {@link DeletionGuard}
 *   metadata/                 the Raft log and Raft snapshots
 *   metadata.superseded/      Raft groups that a recovery has replaced
 *   second-cluster            present after another cluster has listed this host
 *   left-cluster-N/           the files of an empty second cluster that this host has left
 *   members/MEMBER/           the data directory of one member
 *   members/MEMBER.deleted/   a member whose deletion has not finished
 * </pre>
 */
public final class HostDirectory implements AutoCloseable {

    private static final String IDENTITY = "host";
    private static final String METADATA = "metadata";
    private static final String MEMBERS = "members";
    private static final String DELETED_SUFFIX = ".deleted";
    private static final List<String> SHARD_NODE_FILES =
            List.of("log", "catalog", "collections", "membership", METADATA);

    private final DataDirectory directory;
    private volatile HostIdentity identity;

    private HostDirectory(DataDirectory directory, HostIdentity identity) {
        this.directory = directory;
        this.identity = identity;
    }

    /** Returns whether a host has used the directory. */
    public static boolean isHostDirectory(Path path) {
        return Files.isRegularFile(path.resolve(IDENTITY))
                && Files.isDirectory(path.resolve(MEMBERS));
    }

    /** Throws if a newer version of Lynse wrote the host's files. Changes no file. */
    public static void requireSupported(Path path) throws IOException {
        VersionedMagic.requireSupported(path.resolve(IDENTITY), "LYNSEHOST1");
        Path placement = path.resolve("placement");
        if (isIntactPlacement(placement)) {
            VersionedMagic.requireSupported(placement, "LYNSEPLACEMENT1");
        }
        RaftSnapshotFormatCheck.requireSupported(path.resolve(METADATA));
    }

    /**
     * A corrupt or unreadable placement must not stop the node: {@link DeletionGuard} handles it.
     */
    private static boolean isIntactPlacement(Path file) {
        try {
            return KnownPlacement.hasValidChecksum(Files.readAllBytes(file));
        } catch (IOException missingOrUnreadable) {
            return false;
        }
    }

    /**
     * Locks the directory, and initializes it if it is new.
     *
     * @throws HostException if the directory has joined a cluster under another name
     */
    static HostDirectory open(Path path, String name) throws IOException {
        DataDirectory directory = DataDirectory.open(path);
        try {
            requireSupported(directory.path());
            HostIdentity identity =
                    readIdentity(directory).orElseGet(() -> initialize(directory, name));
            if (identity.clusterId() == null && !identity.name().equals(name)) {
                // The name is fixed on joining, so that a rejected duplicate name can be corrected.
                identity = new HostIdentity(name, null);
                AtomicFile.write(directory.resolve(IDENTITY), identity.encode());
            }
            if (!identity.name().equals(name)) {
                throw new HostException(
                        "the data directory "
                                + directory.path()
                                + " belongs to node '"
                                + identity.name()
                                + "', but cluster.node_id is '"
                                + name
                                + "'; set cluster.node_id to '"
                                + identity.name()
                                + "', or keep this directory and set data_dir to a new path");
            }
            AtomicFile.makePrivateDirectory(directory.resolve(MEMBERS));
            return new HostDirectory(directory, identity);
        } catch (IOException | RuntimeException failure) {
            directory.close();
            throw failure;
        }
    }

    /**
     * Makes the directory of a stopped host ready to join another cluster. Nothing is deleted. The
     * cache moves last: after a crash, the host restarts in its old cluster and leaves it again.
     *
     * @param cache the coordinator's metadata cache
     * @return the subdirectory with the files of the old cluster
     */
    public static Path leaveCluster(Path path, String name, Path cache) throws IOException {
        try (DataDirectory directory = DataDirectory.open(path)) {
            Path kept = Files.createTempDirectory(directory.path(), "left-cluster-");
            for (String entry :
                    List.of(MEMBERS, METADATA, "placement", "keep-members", "second-cluster")) {
                if (Files.exists(directory.resolve(entry)))
                    Files.move(directory.resolve(entry), kept.resolve(entry));
            }
            AtomicFile.write(directory.resolve(IDENTITY), new HostIdentity(name, null).encode());
            if (Files.exists(cache)) Files.move(cache, kept.resolve(cache.getFileName()));
            DurableFiles.fsync(kept);
            DurableFiles.fsync(directory.path());
            return kept;
        }
    }

    private static Optional<HostIdentity> readIdentity(DataDirectory directory) {
        Path file = directory.resolve(IDENTITY);
        return AtomicFile.read(file)
                .map(content ->
                        HostIdentity.decode(content)
                                .orElseThrow(() -> unusableIdentity(file, "corrupt")));
    }

    private static HostException unusableIdentity(Path file, String state) {
        return new HostException(
                "the file "
                        + file
                        + " is "
                        + state
                        + ", so the cluster of this data is unknown. Restore the file, or move the"
                        + " data directory away and let the other nodes rebuild this node. Keep the"
                        + " directory until lynse status is healthy");
    }

    private static HostIdentity initialize(DataDirectory directory, String name) {
        Path file = directory.resolve(IDENTITY);
        if (Files.exists(directory.resolve(MEMBERS))) throw unusableIdentity(file, "missing");
        if (SHARD_NODE_FILES.stream().map(directory::resolve).anyMatch(Files::exists)) {
            throw new HostException(
                    "the data directory "
                            + directory.path()
                            + " holds the data of a 'lynse serve' node; keep it, and set data_dir"
                            + " to a new path. To copy its collections into the cluster, use 'lynse"
                            + " cluster adopt'");
        }
        var identity = new HostIdentity(name, null);
        AtomicFile.write(file, identity.encode());
        return identity;
    }

    Path path() {
        return directory.path();
    }

    NodeId nodeId() {
        return directory.nodeId();
    }

    Optional<String> clusterId() {
        return Optional.ofNullable(identity.clusterId());
    }

    /** Durably records the cluster that this directory belongs to. */
    void joinCluster(String clusterId) {
        var joined = new HostIdentity(identity.name(), clusterId);
        AtomicFile.write(directory.resolve(IDENTITY), joined.encode());
        identity = joined;
    }

    Path metadata() {
        return directory.resolve(METADATA);
    }

    Path member(String name) {
        return directory.resolve(MEMBERS).resolve(name);
    }

    /** Returns the names of the stored members. Other files are ignored. */
    List<String> members() throws IOException {
        return entries().stream().filter(MemberChanges::isMemberName).toList();
    }

    /**
     * Deletes a closed member. The rename comes first, so a crash cannot leave a partial member.
     */
    void deleteMember(String name) throws IOException {
        Path deleted = member(name + DELETED_SUFFIX);
        FileTrees.delete(deleted);
        if (!Files.exists(member(name))) return;
        Files.move(member(name), deleted, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.fsync(directory.resolve(MEMBERS));
        FileTrees.delete(deleted);
    }

    /** Completes the deletions that a crash interrupted. */
    void finishDeletions() throws IOException {
        for (String entry : entries()) {
            if (entry.endsWith(DELETED_SUFFIX)) FileTrees.delete(member(entry));
        }
    }

    private List<String> entries() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(MEMBERS))) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Override
    public void close() {
        directory.close();
    }
}
