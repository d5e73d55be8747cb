package io.lynse.http.snapshot;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.auth.Caller;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionName;
import io.lynse.snapshots.LocalSnapshotFiles;
import io.lynse.snapshots.SnapshotFile;
import io.lynse.snapshots.SnapshotFileName;
import io.lynse.snapshots.SnapshotFileStore;

import org.jspecify.annotations.Nullable;

import java.io.InputStream;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The snapshot files of the whole deployment. This class checks the caller's scope, and is
 * thread-safe.
 *
 * <p>The leader creates and restores snapshots, because it pauses compaction and expiry meanwhile.
 * A file stays on the process that wrote it. Every coordinator finds it there, so consecutive
 * requests may go to different nodes, and the leader may change between them.
 */
public final class SnapshotFiles {
    private final LocalSnapshotFiles local;
    private final @Nullable SnapshotPeers peers;
    private final Supplier<RequestMemory> memories;

    private record Found(SnapshotFileStore store, SnapshotFile file) {}

    SnapshotFiles(
            LocalSnapshotFiles local,
            @Nullable SnapshotPeers peers,
            Supplier<RequestMemory> memories) {
        this.local = local;
        this.peers = peers;
        this.memories = memories;
    }

    LocalSnapshotFiles local() {
        return local;
    }

    public SnapshotFile create(CollectionName collection) {
        Caller.scope().require(collection);
        return runOnLeader("create", collection, "")
                .map(body -> SnapshotCalls.decode(body).getFirst())
                .orElseGet(() -> local.create(collection));
    }

    /**
     * Returns the snapshots of a collection, the oldest first.
     *
     * @throws LynseException Unavailable if a coordinator does not respond
     */
    public List<SnapshotFile> list(CollectionName collection) {
        Caller.scope().require(collection);
        // With a shared volume, every process lists every file.
        var byName = new TreeMap<String, SnapshotFile>();
        for (SnapshotFileStore store : stores()) {
            for (SnapshotFile file : store.list(collection)) {
                if (!file.name().isUpload()) byName.put(file.name().toString(), file);
            }
        }
        return List.copyOf(byName.values());
    }

    /**
     * Returns {@link SnapshotFileStore#findOlder} of all processes. A process that cannot be
     * searched contributes its error, because it may have such files.
     */
    public List<String> findOlder(CollectionName collection, Instant before) {
        Caller.scope().require(collection);
        var found = new ArrayList<String>();
        for (SnapshotFileStore store : stores()) {
            try {
                found.addAll(store.findOlder(collection, before));
            } catch (LynseException failed) {
                found.add("unknown: " + failed.error().message());
            }
        }
        return found;
    }

    /** Returns the description of a snapshot, or empty if no process has it. */
    public Optional<SnapshotFile> describe(CollectionName collection, SnapshotFileName name) {
        Caller.scope().require(collection);
        return find(collection, name).map(Found::file);
    }

    /** Opens a snapshot, or returns empty if no process has it. */
    public Optional<SnapshotDownload> open(
            CollectionName collection, SnapshotFileName name, RequestMemory memory) {
        Caller.scope().require(collection);
        return find(collection, name)
                .map(found -> new SnapshotDownload(found.store, collection, found.file, memory));
    }

    /** Deletes a snapshot. Returns false if no process has it. */
    public boolean delete(CollectionName collection, SnapshotFileName name) {
        Caller.scope().require(collection);
        return find(collection, name)
                .map(found -> found.store.delete(collection, name))
                .orElse(false);
    }

    /**
     * Stores an upload in this process, and verifies its checksums. The caller must {@linkplain
     * #discard discard} it.
     *
     * @param sha256 the checksum that the stream must have, or null
     */
    public SnapshotFileName receive(
            CollectionName collection, InputStream stream, @Nullable String sha256) {
        Caller.scope().require(collection);
        return local.receive(collection, stream, sha256);
    }

    public void discard(CollectionName collection, SnapshotFileName upload) {
        boolean _ = local.delete(collection, upload);
    }

    /**
     * Creates or replaces a collection from a snapshot or an upload.
     *
     * @param source the collection of the same database that the file is stored for
     */
    public void restore(CollectionName target, CollectionName source, SnapshotFileName name) {
        Caller.scope().require(target);
        Caller.scope().require(source);
        String file = "&source=" + SnapshotCalls.escape(source.collection()) + "&name=" + name;
        if (runOnLeader("restore", target, file).isEmpty()) restoreHere(target, source, name);
    }

    /** Copies a file of another process first, so that the load depends on no other process. */
    void restoreHere(CollectionName target, CollectionName source, SnapshotFileName name) {
        Found found =
                find(source, name)
                        .orElseThrow(() ->
                                new LynseException(
                                        new LynseError.NotFound("snapshot", name.toString())));
        if (found.store instanceof LocalSnapshotFiles) {
            local.restore(target, source, name);
            return;
        }
        SnapshotFileName copy;
        try (RequestMemory memory = memories.get()) {
            var download = new SnapshotDownload(found.store, source, found.file, memory);
            copy = local.receive(target, download, found.file.sha256());
        }
        try {
            local.restore(target, target, copy);
        } finally {
            discard(target, copy);
        }
    }

    /** An unreachable coordinator is an error only if no other process has the file. */
    private Optional<Found> find(CollectionName collection, SnapshotFileName name) {
        LynseException unreachable = null;
        for (SnapshotFileStore store : stores()) {
            try {
                for (SnapshotFile file : store.list(collection)) {
                    if (file.name().equals(name)) return Optional.of(new Found(store, file));
                }
            } catch (LynseException failed) {
                unreachable = failed;
            }
        }
        if (unreachable != null) throw unreachable;
        return Optional.empty();
    }

    private List<SnapshotFileStore> stores() {
        var stores = new ArrayList<SnapshotFileStore>(List.of(local));
        if (peers != null) {
            for (String address : peers.others())
                stores.add(new RemoteSnapshotFiles(peers, address));
        }
        return stores;
    }

    /** Returns the leader's response, or empty if this process must do the work. */
    private Optional<byte[]> runOnLeader(String operation, CollectionName collection, String more) {
        if (peers == null) return Optional.empty();
        String target =
                SnapshotCalls.target(SnapshotCalls.JOBS, operation, collection)
                        + more
                        + "&caller="
                        + SnapshotCalls.escape(Caller.delegation());
        Optional<HttpResponse<byte[]>> response = peers.postToLeader(target);
        if (response.isPresent() && response.get().statusCode() != 200)
            throw SnapshotCalls.error(response.get());
        return response.map(HttpResponse::body);
    }
}
