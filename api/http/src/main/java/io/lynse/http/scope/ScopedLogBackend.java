package io.lynse.http.scope;

import io.lynse.backend.LogBackend;
import io.lynse.events.model.Ingest;
import io.lynse.events.model.IngestPart;
import io.lynse.events.model.IngestReport;
import io.lynse.http.auth.Allowance;
import io.lynse.http.auth.Caller;
import io.lynse.http.auth.KeyQuota;
import io.lynse.http.auth.KeyScope;
import io.lynse.http.quota.StorageQuotas;
import io.lynse.memory.RequestMemory;
import io.lynse.model.logs.GroupCounts;
import io.lynse.model.logs.LabelRouting;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.version.FormatLevel;
import io.lynse.query.api.DeletionTarget;
import io.lynse.query.api.QueryShard;

import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Limits ingest to the streams and the storage quotas of one key. Queries have their own scoped
 * view.
 */
public final class ScopedLogBackend implements LogBackend {
    private final LogBackend all;
    private final KeyScope scope;
    private final StorageQuotas quotas;
    private final List<Allowance> allowances;

    /** The allowance of a gateway covers all its tenants. */
    private final boolean showsUse = !Caller.isGateway();

    private ScopedLogBackend(
            LogBackend all, KeyScope scope, StorageQuotas quotas, List<Allowance> allowances) {
        this.all = all;
        this.scope = scope;
        this.quotas = quotas;
        this.allowances = allowances;
    }

    /** Returns the backend of the current caller, which keeps its limits on any thread. */
    public static LogBackend forCaller(LogBackend all, StorageQuotas quotas) {
        KeyScope scope = Caller.scope();
        List<Allowance> allowances =
                StorageQuotas.allowancesWith(KeyQuota.Kind.STORED_BYTES, KeyQuota.Kind.MAX_STREAMS);
        return scope.isLimited() || !allowances.isEmpty()
                ? new ScopedLogBackend(all, scope, quotas, allowances)
                : all;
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
    public GroupCounts groupCounts() {
        return all.groupCounts();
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
    public boolean allowsLabelSets() {
        return all.allowsLabelSets();
    }

    @Override
    public boolean isFinalized(FormatLevel level) {
        return all.isFinalized(level);
    }

    @Override
    public boolean maySpread() {
        return all.maySpread();
    }

    /** The target can delete in every stream, so only a key without limits gets it. */
    @Override
    public DeletionTarget deletionTarget() {
        if (scope.isLimited())
            throw new IllegalStateException("this operation needs an unscoped backend");
        return all.deletionTarget();
    }

    @Override
    public int replicationFactor() {
        return all.replicationFactor();
    }

    @Override
    public IngestReport ingest(Ingest ingest, RequestMemory memory, Deadline deadline) {
        if (allowances.isEmpty()) return store(ingest, Map.of(), memory, deadline);
        var bytes = new LinkedHashMap<String, Long>();
        for (IngestPart part : ingest.parts()) {
            for (IngestPart.StreamEvents events : part.streams()) {
                if (scope.allows(KeyScope.Kind.STREAM, events.stream()))
                    bytes.merge(events.stream(), (long) events.expandedBytes(), Long::sum);
            }
        }
        return quotas.ingest(
                allowances,
                showsUse,
                bytes,
                overQuota -> store(ingest, overQuota, memory, deadline));
    }

    private IngestReport store(
            Ingest ingest, Map<String, String> overQuota, RequestMemory memory, Deadline deadline) {
        IdempotencyKey scoped = scope.isLimited() ? inScope(ingest.key()) : ingest.key();
        // A retry that may store more streams must not count as a duplicate of this attempt.
        IdempotencyKey key =
                overQuota.isEmpty()
                        ? scoped
                        : derive(scoped, "without " + new TreeSet<>(overQuota.keySet()));
        return IngestReport.storeAllowed(
                ingest,
                stream ->
                        overQuota.getOrDefault(stream, scope.refusal(KeyScope.Kind.STREAM, stream)),
                parts ->
                        all.ingest(
                                new Ingest(
                                        parts,
                                        ingest.arrivalMillis(),
                                        key,
                                        ingest.digest(),
                                        ingest.partial(),
                                        ingest.rotatable(),
                                        ingest.routing()),
                                memory,
                                deadline));
    }

    /**
     * All streams share their idempotency keys, so one scope could otherwise detect or claim those
     * of another.
     */
    private IdempotencyKey inScope(IdempotencyKey key) {
        return derive(key, "scope " + scope.names(KeyScope.Kind.STREAM).text());
    }

    private static IdempotencyKey derive(IdempotencyKey key, String suffix) {
        return new IdempotencyKey(HexFormat.of().formatHex(key.streamWriteId(suffix)));
    }
}
