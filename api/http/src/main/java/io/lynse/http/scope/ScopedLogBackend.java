package io.lynse.http.scope;

import io.lynse.backend.LogBackend;
import io.lynse.events.model.Ingest;
import io.lynse.events.model.IngestReport;
import io.lynse.http.auth.Caller;
import io.lynse.http.auth.KeyScope;
import io.lynse.memory.RequestMemory;
import io.lynse.model.logs.LabelRouting;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.query.api.QueryShard;

import java.util.HexFormat;
import java.util.List;

/** Limits ingest to the streams of one key. Queries have their own scoped view. */
public final class ScopedLogBackend implements LogBackend {
    private final LogBackend all;
    private final KeyScope scope;

    private ScopedLogBackend(LogBackend all, KeyScope scope) {
        this.all = all;
        this.scope = scope;
    }

    /** Returns the backend of the current caller, which keeps its scope on any thread. */
    public static LogBackend forCaller(LogBackend all) {
        KeyScope scope = Caller.scope();
        return scope.isLimited() ? new ScopedLogBackend(all, scope) : all;
    }

    @Override
    public List<QueryShard> shards() {
        return all.shards();
    }

    @Override
    public boolean allNodesRotate() {
        return all.allNodesRotate();
    }

    @Override
    public LabelRouting labelRouting() {
        return all.labelRouting();
    }

    @Override
    public boolean hasRoomToSpread() {
        return all.hasRoomToSpread();
    }

    @Override
    public boolean maySpread() {
        return all.maySpread();
    }

    @Override
    public int replicationFactor() {
        return all.replicationFactor();
    }

    @Override
    public IngestReport ingest(Ingest ingest, RequestMemory memory, Deadline deadline) {
        return IngestReport.storeAllowed(
                ingest,
                stream -> scope.refusal(KeyScope.Kind.STREAM, stream),
                parts ->
                        all.ingest(
                                new Ingest(
                                        parts,
                                        ingest.arrivalMillis(),
                                        inScope(ingest.key()),
                                        ingest.digest(),
                                        ingest.partial(),
                                        ingest.rotatable()),
                                memory,
                                deadline));
    }

    /**
     * All streams share their idempotency keys, so one scope could otherwise detect or claim those
     * of another.
     */
    private IdempotencyKey inScope(IdempotencyKey key) {
        byte[] hash = key.streamWriteId("scope " + scope.names(KeyScope.Kind.STREAM).text());
        return new IdempotencyKey(HexFormat.of().formatHex(hash));
    }
}
