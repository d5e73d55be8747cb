package io.lynse.shard.grpc.control;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.engine.Engine;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.wire.DefinitionWire;
import io.lynse.wire.v1.CollectionDeclarations;
import io.lynse.wire.v1.DeclareIndexesReply;
import io.lynse.wire.v1.DeclareIndexesRequest;

import java.util.HashMap;
import java.util.Map;

/**
 * Passes the newest index declarations that any coordinator has sent to the engine. Thread-safe.
 */
public final class ReceivedDeclarations {
    private final Engine engine;

    @GuardedBy("this")
    private long metaEpoch;

    private volatile long hash;

    public ReceivedDeclarations(Engine engine) {
        this.engine = engine;
    }

    /** Returns the hash of declarations that every later index report reflects. Does not block. */
    public long hash() {
        return hash;
    }

    /** Applies a request, unless it is outdated or has changes to other declarations. */
    public synchronized DeclareIndexesReply accept(DeclareIndexesRequest request) {
        // A coordinator with older metadata would delete the files of a new index.
        boolean upToDate = request.getMetaEpoch() < metaEpoch || tryApply(request);
        return DeclareIndexesReply.newBuilder()
                .setUpToDate(upToDate)
                .setDeclarationsHash(hash)
                .build();
    }

    @GuardedBy("this")
    private boolean tryApply(DeclareIndexesRequest request) {
        var properties = Replies.decode("collections", () -> properties(request));
        if (!request.hasBaseHash()) {
            engine.indexes().declare(properties);
        } else if (request.getBaseHash() == hash) {
            engine.indexes().changeDeclarations(properties);
        } else if (request.getDeclarationsHash() != hash) {
            return false;
        }
        metaEpoch = request.getMetaEpoch();
        hash = request.getDeclarationsHash();
        return true;
    }

    private static Map<CollectionId, CollectionProperties> properties(
            DeclareIndexesRequest request) {
        var properties = new HashMap<CollectionId, CollectionProperties>();
        for (CollectionDeclarations each : request.getCollectionsList())
            properties.put(
                    new CollectionId(each.getCollectionId()),
                    DefinitionWire.properties(each.getPropertiesList()));
        return properties;
    }
}
