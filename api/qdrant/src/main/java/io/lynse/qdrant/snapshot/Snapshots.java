package io.lynse.qdrant.snapshot;

import com.google.protobuf.Timestamp;

import io.lynse.backend.Backend;
import io.lynse.backend.CatalogOperations;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.route.RouteContext;
import io.lynse.http.snapshot.SnapshotDownload;
import io.lynse.http.snapshot.SnapshotFiles;
import io.lynse.model.collection.CollectionName;
import io.lynse.qdrant.collection.Schemas;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.snapshots.SnapshotFile;
import io.lynse.snapshots.SnapshotFileName;
import io.qdrant.client.grpc.SnapshotsService.CreateSnapshotRequest;
import io.qdrant.client.grpc.SnapshotsService.CreateSnapshotResponse;
import io.qdrant.client.grpc.SnapshotsService.DeleteSnapshotRequest;
import io.qdrant.client.grpc.SnapshotsService.DeleteSnapshotResponse;
import io.qdrant.client.grpc.SnapshotsService.ListSnapshotsRequest;
import io.qdrant.client.grpc.SnapshotsService.ListSnapshotsResponse;
import io.qdrant.client.grpc.SnapshotsService.SnapshotDescription;

import java.util.List;
import java.util.Optional;

/**
 * Creates, lists, opens and deletes snapshots for both protocols. The snapshots of a dropped
 * collection stay available under its name.
 */
public final class Snapshots {
    private final CatalogOperations catalog;
    private final SnapshotFiles files;
    private final RouteContext context;

    public Snapshots(Backend backend, SnapshotFiles files, RouteContext context) {
        this.catalog = backend.catalog();
        this.files = files;
        this.context = context;
    }

    public CreateSnapshotResponse create(CreateSnapshotRequest request, Call call) {
        SnapshotFile file = create(existing(request.getCollectionName(), call));
        return CreateSnapshotResponse.newBuilder().setSnapshotDescription(message(file)).build();
    }

    public ListSnapshotsResponse list(ListSnapshotsRequest request, Call call) {
        return ListSnapshotsResponse.newBuilder()
                .addAllSnapshotDescriptions(
                        list(request.getCollectionName(), call).stream()
                                .map(Snapshots::message)
                                .toList())
                .build();
    }

    public DeleteSnapshotResponse delete(DeleteSnapshotRequest request, Call call) {
        delete(request.getCollectionName(), request.getSnapshotName(), call);
        return DeleteSnapshotResponse.getDefaultInstance();
    }

    private static SnapshotDescription message(SnapshotFile file) {
        return SnapshotDescription.newBuilder()
                .setName(file.name().toString())
                .setCreationTime(
                        Timestamp.newBuilder().setSeconds(file.name().created().getEpochSecond()))
                .setSize(file.bytes())
                .setChecksum(file.sha256())
                .build();
    }

    SnapshotFile create(CollectionName name) {
        SnapshotFile file = files.create(name);
        context.audit("snapshot_collection", name);
        return file;
    }

    List<SnapshotFile> list(String collection, Call call) {
        CollectionName name = resolve(collection, call);
        List<SnapshotFile> found = files.list(name);
        if (found.isEmpty() && !exists(name)) throw QdrantErrors.missingCollection(collection);
        return found;
    }

    SnapshotDownload open(String collection, String snapshot, Call call) {
        CollectionName name = resolve(collection, call);
        SnapshotDownload download =
                parse(snapshot)
                        .flatMap(file -> files.open(name, file, call.memory()))
                        .orElseThrow(() -> missing(snapshot));
        context.audit("download_snapshot", name);
        return download;
    }

    void delete(String collection, String snapshot, Call call) {
        CollectionName name = resolve(collection, call);
        if (!parse(snapshot).map(file -> files.delete(name, file)).orElse(false))
            throw missing(snapshot);
        context.audit("delete_snapshot", name);
    }

    /** Returns the collection that a name or an alias stands for, or throws Qdrant's 404. */
    CollectionName existing(String collection, Call call) {
        CollectionName name = resolve(collection, call);
        if (!exists(name)) throw QdrantErrors.missingCollection(collection);
        return name;
    }

    /** Returns the collection that a restore creates or replaces. */
    CollectionName target(String collection, Call call) {
        CollectionName name = Schemas.nameOrNull(collection, call);
        if (name == null)
            throw QdrantErrors.invalidCollectionName("no collection can have this name");
        if (!catalog.resolve(name).equals(name)) {
            throw QdrantErrors.wrongInput(
                    "collection_name: `"
                            + collection
                            + "` is an alias. Restore the snapshot under a collection's name.");
        }
        return name;
    }

    private CollectionName resolve(String collection, Call call) {
        CollectionName name = Schemas.nameOrNull(collection, call);
        if (name == null) throw QdrantErrors.missingCollection(collection);
        return catalog.resolve(name);
    }

    private boolean exists(CollectionName name) {
        return catalog.databaseExists(name.database()) && catalog.collectionExists(name);
    }

    static Optional<SnapshotFileName> parse(String snapshot) {
        return SnapshotFileName.parse(snapshot).filter(name -> !name.isUpload());
    }

    static HttpRejection missing(String snapshot) {
        return QdrantErrors.notFound("Snapshot `" + snapshot + "` doesn't exist!");
    }
}
