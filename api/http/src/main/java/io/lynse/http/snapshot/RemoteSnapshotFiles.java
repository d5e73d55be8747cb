package io.lynse.http.snapshot;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionName;
import io.lynse.snapshots.SnapshotFile;
import io.lynse.snapshots.SnapshotFileName;
import io.lynse.snapshots.SnapshotFileStore;
import io.lynse.snapshots.SnapshotSizes;

import tools.jackson.databind.json.JsonMapper;

import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The snapshot files of another coordinator, as its {@link SnapshotFileServlet} serves them. */
record RemoteSnapshotFiles(SnapshotPeers peers, String address) implements SnapshotFileStore {

    @Override
    public List<SnapshotFile> list(CollectionName collection) {
        HttpResponse<byte[]> response = post("list", collection, "");
        return SnapshotCalls.isUnknownRoute(response)
                ? List.of()
                : SnapshotCalls.decode(body(response));
    }

    @Override
    public byte[] read(CollectionName collection, SnapshotFileName name, long offset) {
        return body(post("read", collection, "&name=" + name + "&offset=" + offset));
    }

    @Override
    public boolean delete(CollectionName collection, SnapshotFileName name) {
        HttpResponse<byte[]> response = post("delete", collection, "&name=" + name);
        return !SnapshotCalls.isUnknownRoute(response) && body(response).length > 0;
    }

    @Override
    public List<String> findOlder(CollectionName collection, Instant before) {
        byte[] paths = body(post("older", collection, "&before=" + before.toEpochMilli()));
        return JsonMapper.shared()
                .readTree(paths)
                .valueStream()
                .map(path -> path.asString() + " on " + address)
                .toList();
    }

    List<SnapshotSizes.Directory> sizes() {
        byte[] json = body(peers.post(address, SnapshotCalls.FILES + "?operation=sizes"));
        return List.of(JsonMapper.shared().readValue(json, SnapshotSizes.Directory[].class));
    }

    private HttpResponse<byte[]> post(String operation, CollectionName collection, String more) {
        return peers.post(
                address, SnapshotCalls.target(SnapshotCalls.FILES, operation, collection) + more);
    }

    private byte[] body(HttpResponse<byte[]> response) {
        if (response.statusCode() == 200) return response.body();
        throw new LynseException(
                new LynseError.Unavailable(
                        "cannot access the snapshots on %s: %s"
                                .formatted(address, SnapshotCalls.error(response).reason()),
                        Duration.ofSeconds(1)));
    }
}
