package io.lynse.http.quota;

import static io.lynse.http.auth.KeyQuota.Kind.MAX_COLLECTIONS;
import static io.lynse.http.auth.KeyQuota.Kind.MAX_STREAMS;
import static io.lynse.http.auth.KeyQuota.Kind.STORED_BYTES;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.events.model.IngestReport;
import io.lynse.http.auth.Allowance;
import io.lynse.http.auth.Caller;
import io.lynse.http.auth.KeyQuota;
import io.lynse.http.auth.KeyScope;
import io.lynse.http.auth.UsageRegistry;
import io.lynse.http.error.ErrorCodes;
import io.lynse.http.error.HttpRejection;
import io.lynse.model.collection.CollectionName;
import io.lynse.snapshots.SnapshotOwner;
import io.lynse.snapshots.SnapshotSizes;

import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Enforces the quotas {@code stored_bytes}, {@code max_collections} and {@code max_streams}. A
 * write must fit into every allowance of the caller whose scope includes its target. Thread-safe.
 */
public final class StorageQuotas {
    /** A shipper keeps its events and retries, until retention or an operator has made room. */
    private static final Duration INGEST_RETRY_AFTER = Duration.ofSeconds(10);

    /**
     * The use of a key, as this process knows it.
     *
     * @param amounts lacks the quotas that have not been measured
     * @param age the age of the measurement, or null if there is none
     * @param isComplete whether all data could be measured
     */
    public record Report(
            Map<KeyQuota.Kind, Long> amounts, @Nullable Duration age, boolean isComplete) {}

    private final ClusterMeter meter;
    private final UsageRegistry usage;
    private final StorageLedger ledger = new StorageLedger();
    private final MeasurementSchedule schedule;

    /** The names of the running creations, once for each. */
    @GuardedBy("creations")
    private final List<CollectionName> creations = new ArrayList<>();

    public StorageQuotas(ClusterMeter meter, UsageRegistry usage) {
        this.meter = meter;
        this.usage = usage;
        schedule = new MeasurementSchedule(() -> ledger.update(meter::measure), System::nanoTime);
    }

    /** Returns the allowances of the current caller that have one of the quotas. */
    public static List<Allowance> allowancesWith(KeyQuota.Kind... kinds) {
        var found = new ArrayList<Allowance>();
        for (Allowance allowance : Caller.allowances()) {
            if (Stream.of(kinds).anyMatch(allowance.quota().limits()::containsKey))
                found.add(allowance);
        }
        return found;
    }

    /**
     * Runs a write to a collection, unless it would exceed a quota.
     *
     * @param collection returns the collection's own name; called only for a caller with the quota
     * @param bytes estimates what the write adds; called only for a caller with the quota
     */
    public <T> T write(Supplier<CollectionName> collection, LongSupplier bytes, Supplier<T> write) {
        return add(() -> new StoredItem.Rows(collection.get()), bytes, write);
    }

    /**
     * Like {@link #write}, for a change of a collection's definition.
     *
     * @param growth the change of the size; a change that adds nothing is never refused
     */
    public <T> T define(
            Supplier<CollectionName> collection, LongSupplier growth, Supplier<T> change) {
        return add(() -> new StoredItem.Definition(collection.get()), growth, change);
    }

    /** Like {@link #define}, for a change without a result. */
    public void redefine(
            Supplier<CollectionName> collection, LongSupplier growth, Runnable change) {
        boolean _ = define(collection, growth, returningTrue(change));
    }

    /** Like {@link #define}, for the creation of a database. */
    public void createDatabase(String database, LongSupplier growth, Runnable creation) {
        boolean _ = add(() -> new StoredItem.Database(database), growth, returningTrue(creation));
    }

    /** Like {@link #define}, for a change that adds aliases to any number of collections. */
    public void changeAliases(Supplier<Map<CollectionName, Long>> growth, Runnable change) {
        List<Allowance> allowances = allowancesWith(STORED_BYTES);
        var added = new HashMap<StoredItem, Long>();
        if (!allowances.isEmpty())
            growth.get()
                    .forEach((name, bytes) -> added.put(new StoredItem.Definition(name), bytes));
        StorageLedger.Decision decision = reserve(added, allowances);
        if (decision.overBytes() instanceof Excess excess) throw refuse(excess);
        boolean _ = runReserved(decision, returningTrue(change), _ -> null);
    }

    private static Supplier<Boolean> returningTrue(Runnable action) {
        return () -> {
            action.run();
            return true;
        };
    }

    private <T> T add(Supplier<StoredItem> target, LongSupplier bytes, Supplier<T> write) {
        List<Allowance> allowances = allowancesWith(STORED_BYTES);
        long added = allowances.isEmpty() ? 0 : bytes.getAsLong();
        if (added <= 0) return write.get();
        StoredItem item = target.get();
        StorageLedger.Decision decision = reserve(Map.of(item, added), allowances);
        if (decision.overBytes() instanceof Excess excess) {
            throw switch (item) {
                case StoredItem.Rows(var name) -> refuse(excess, name);
                case StoredItem.Definition(var name) -> refuse(excess, name);
                case StoredItem.Database _, StoredItem.Events _, StoredItem.Snapshots _ ->
                        refuse(excess);
            };
        }
        return runReserved(decision, write, _ -> null);
    }

    /** Runs a call that creates a collection if it is missing, unless that would exceed a quota. */
    public <T> T create(
            Supplier<CollectionName> collection, boolean replaces, Supplier<T> creation) {
        List<Allowance> allowances = allowancesWith(MAX_COLLECTIONS);
        if (allowances.isEmpty()) return creation.get();
        CollectionName name = collection.get();
        allowances.removeIf(allowance -> !allowance.scope().allows(name));
        allowances.forEach(allowance -> usage.of(allowance.name()).setAllowance(allowance));
        // Clients open an existing collection before each use, which must not cost a listing.
        if (!replaces && meter.exists(name)) return creation.get();
        synchronized (creations) {
            List<CollectionName> all = meter.collections();
            for (Allowance allowance : allowances) {
                Set<CollectionName> names = namesIn(all, allowance.scope());
                creations.stream().filter(allowance.scope()::allows).forEach(names::add);
                if (!names.contains(name.visible())
                        && names.size() >= allowance.quota().limit(MAX_COLLECTIONS))
                    throw refuse(new Excess(allowance, MAX_COLLECTIONS, names.size(), 1), name);
            }
            creations.add(name.visible());
        }
        try {
            return creation.get();
        } finally {
            synchronized (creations) {
                creations.remove(name.visible());
            }
        }
    }

    /**
     * Runs an ingest, unless it would exceed a quota of bytes.
     *
     * @param showsUse whether a refusal may state the use of an allowance
     * @param bytes the size of the events, by stream
     * @param store receives the streams that it must refuse, each with the reason
     */
    public IngestReport ingest(
            List<Allowance> allowances,
            boolean showsUse,
            Map<String, Long> bytes,
            Function<Map<String, String>, IngestReport> store) {
        var write = new LinkedHashMap<StoredItem, Long>();
        bytes.forEach((stream, size) -> write.put(new StoredItem.Events(stream), size));
        StorageLedger.Decision decision = reserve(write, allowances);
        if (decision.overBytes() instanceof Excess excess) {
            count(excess);
            throw new HttpRejection(
                    429, ErrorCodes.QUOTA_EXCEEDED, excess.message(showsUse), INGEST_RETRY_AFTER);
        }
        var reasons = new HashMap<String, String>();
        decision.overStreams()
                .forEach((stream, excess) -> reasons.put(stream, excess.message(showsUse)));
        decision.overStreams().values().stream().distinct().forEach(this::count);
        return runReserved(decision, () -> store.apply(reasons), IngestReport::failure);
    }

    /** Returns a wrapper for the files of a snapshot, which fails before they exceed a quota. */
    public UnaryOperator<OutputStream> guard(SnapshotOwner owner) {
        List<Allowance> allowances = allowancesWith(STORED_BYTES);
        if (allowances.isEmpty()) return UnaryOperator.identity();
        // The rows that the snapshot copies may just have been written through another node.
        schedule.awaitNext();
        return file ->
                new FilterOutputStream(file) {
                    private boolean isEmpty = true;

                    @Override
                    public void write(int value) throws IOException {
                        write(new byte[] {(byte) value}, 0, 1);
                    }

                    @Override
                    public void write(byte[] bytes, int offset, int length) throws IOException {
                        if (length == 0) return;
                        long added =
                                isEmpty ? Math.max(length, SnapshotSizes.FILE_BYTES_MIN) : length;
                        var decision =
                                reserve(Map.of(new StoredItem.Snapshots(owner), added), allowances);
                        if (decision.overBytes() instanceof Excess excess) throw refuse(excess);
                        try {
                            if (isEmpty) meter.recordOwner(owner);
                            isEmpty = false;
                            out.write(bytes, offset, length);
                        } finally {
                            ledger.settle(decision.reserved(), true);
                        }
                    }
                };
    }

    private static Set<CollectionName> namesIn(List<CollectionName> all, KeyScope scope) {
        return all.stream().filter(scope::allows).collect(Collectors.toCollection(HashSet::new));
    }

    /**
     * Returns a source of the use of allowances, for one request. It lists the collections at most
     * once, and starts no measurement.
     */
    public Function<Allowance, Report> reporter() {
        Supplier<List<CollectionName>> collections = SingletonSupplier.of(meter::collections);
        return allowance -> report(allowance, collections);
    }

    private Report report(Allowance allowance, Supplier<List<CollectionName>> collections) {
        var amounts = new EnumMap<KeyQuota.Kind, Long>(KeyQuota.Kind.class);
        MeasurementSchedule.Run run = schedule.last();
        if (run != null) {
            StorageLedger.Use use = ledger.useOf(allowance.scope());
            amounts.put(STORED_BYTES, use.bytes());
            amounts.put(MAX_STREAMS, use.streams());
        }
        try {
            if (allowance.quota().limits().containsKey(MAX_COLLECTIONS))
                amounts.put(
                        MAX_COLLECTIONS,
                        (long) namesIn(collections.get(), allowance.scope()).size());
        } catch (LynseException unavailable) {
            // The node is quarantined, and the count stays absent.
        }
        amounts.keySet().retainAll(allowance.quota().limits().keySet());
        return new Report(
                amounts, run == null ? null : schedule.ageOf(run), run == null || run.isComplete());
    }

    /** Measures again before a refusal, because the estimate ignores deletes and compression. */
    private StorageLedger.Decision reserve(Map<StoredItem, Long> write, List<Allowance> all) {
        List<Allowance> allowances =
                all.stream()
                        .filter(each ->
                                write.keySet().stream().anyMatch(item -> item.isIn(each.scope())))
                        .toList();
        if (allowances.isEmpty())
            return new StorageLedger.Decision(Map.of(), null, Map.of(), false);
        allowances.forEach(allowance -> usage.of(allowance.name()).setAllowance(allowance));
        schedule.beforeWrite();
        StorageLedger.Decision first = ledger.reserve(write, allowances, false);
        if (first.admitsAll()) return first;
        if (first.restsOnEstimate() || schedule.isDue()) schedule.awaitNext();
        return ledger.reserve(write, allowances, true);
    }

    private <T> T runReserved(
            StorageLedger.Decision decision,
            Supplier<T> write,
            Function<T, @Nullable LynseError> failureOf) {
        LynseError failure = null;
        try {
            T result = write.get();
            failure = failureOf.apply(result);
            return result;
        } catch (LynseException failed) {
            failure = failed.error();
            throw failed;
        } finally {
            ledger.settle(decision.reserved(), failure == null || mayHaveWritten(failure));
        }
    }

    private static boolean mayHaveWritten(LynseError error) {
        return error instanceof LynseError.OutcomeUnknown
                || error instanceof LynseError.PartialWrite
                || error instanceof LynseError.Internal;
    }

    /** A load reports the message of a conflict, after it has removed its hidden collection. */
    private RuntimeException refuse(Excess excess, CollectionName name) {
        HttpRejection rejection = refuse(excess);
        return name.isHidden()
                ? new LynseException(new LynseError.Conflict(rejection.reason()))
                : rejection;
    }

    /** Clients of the vector APIs would retry a 429 without end. */
    private HttpRejection refuse(Excess excess) {
        count(excess);
        return new HttpRejection(403, ErrorCodes.STORAGE_QUOTA_EXCEEDED, excess.message(true));
    }

    private void count(Excess excess) {
        usage.of(excess.allowance().name()).countRefusal(excess.kind());
    }
}
