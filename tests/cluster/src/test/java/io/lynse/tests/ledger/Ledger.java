package io.lynse.tests.ledger;

import io.lynse.model.row.RowId;
import io.lynse.tests.ledger.LedgerProblem.Kind;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * Records the write results that clients received. For each row it keeps the last acknowledged
 * version, and possibly a later version with an unknown outcome. Any other version was rejected or
 * never sent, and must not be stored.
 *
 * <p>Thread-safe as long as each row is written by only one thread. Any thread may read.
 */
public final class Ledger {

    private final Map<RowId, Expectation> expectations = new ConcurrentHashMap<>();
    private final List<RowId> knownIds = new ArrayList<>(); // guarded by itself

    /**
     * The expected state of one row.
     *
     * @param inDoubt a version that was sent after {@code acknowledged} and got no response; it may
     *     or may not be stored
     */
    private record Expectation(@Nullable Version acknowledged, @Nullable Version inDoubt) {

        static final Expectation EMPTY = new Expectation(null, null);

        boolean allows(Version found) {
            return found.equals(acknowledged) || found.equals(inDoubt);
        }

        boolean allowsAbsence() {
            return acknowledged == null;
        }

        int minVersion() {
            return acknowledged == null ? 0 : acknowledged.number();
        }
    }

    public void acknowledged(Version version) {
        change(version, _ -> new Expectation(version, null));
    }

    /** Records a version that was sent and has no response so far. */
    public void inDoubt(Version version) {
        change(version, expected -> new Expectation(expected.acknowledged(), version));
    }

    /**
     * Records a rejected version. The previously acknowledged version remains; if there is none,
     * the row must not exist.
     */
    public void rejected(Version version) {
        change(
                version,
                expected ->
                        version.equals(expected.inDoubt())
                                ? new Expectation(expected.acknowledged(), null)
                                : expected);
    }

    private void change(Version version, UnaryOperator<Expectation> change) {
        expectations.compute(
                version.id(),
                (id, expected) -> {
                    if (expected == null) {
                        synchronized (knownIds) {
                            knownIds.add(id);
                        }
                    }
                    return change.apply(expected == null ? Expectation.EMPTY : expected);
                });
    }

    public long acknowledgedRows() {
        return expectations.values().stream().filter(expected -> !expected.allowsAbsence()).count();
    }

    // ---- reads concurrent with writes

    /**
     * A read of one row that is in progress.
     *
     * @param minVersion the version number that was acknowledged when the read began, or 0 if there
     *     was none
     */
    public record PendingRead(RowId id, int minVersion) {}

    /** Begins a read of a random row. Returns empty if no row has been sent yet. */
    public Optional<PendingRead> beginRead(Random random) {
        RowId id;
        synchronized (knownIds) {
            if (knownIds.isEmpty()) return Optional.empty();
            id = knownIds.get(random.nextInt(knownIds.size()));
        }
        return Optional.of(
                new PendingRead(id, expectations.getOrDefault(id, Expectation.EMPTY).minVersion()));
    }

    /**
     * Checks the result of a read. An in-doubt version that a read returns is committed, so it
     * counts as acknowledged from then on.
     *
     * @param row the row, or null if it was not found. Its tombstone is ignored, because reads by
     *     id also return deleted rows
     */
    public Optional<LedgerProblem> endRead(PendingRead read, @Nullable ObservedRow row) {
        RowId id = read.id();
        int found = row == null ? 0 : row.version().number();
        Expectation expected =
                expectations.computeIfPresent(
                        id,
                        (_, before) ->
                                before.inDoubt() != null
                                                && found == before.inDoubt().number()
                                                && !before.inDoubt().deleted()
                                        ? new Expectation(before.inDoubt(), null)
                                        : before);
        if (expected == null || found > maxVersion(expected)) {
            return Optional.of(
                    new LedgerProblem(
                            Kind.PHANTOM, id, "was read as " + found + ", expected " + expected));
        }
        if (row != null && row.corruption().isPresent()) {
            return Optional.of(new LedgerProblem(Kind.CORRUPT, id, row.corruption().orElseThrow()));
        }
        if (found < read.minVersion()) {
            return Optional.of(
                    new LedgerProblem(
                            Kind.STALE_READ,
                            id,
                            "was read as "
                                    + found
                                    + ", but version "
                                    + read.minVersion()
                                    + " was already acknowledged"));
        }
        return Optional.empty();
    }

    private static int maxVersion(Expectation expected) {
        return expected.inDoubt() == null
                ? expected.minVersion()
                : Math.max(expected.minVersion(), expected.inDoubt().number());
    }

    // ---- final state, with no writes in progress

    /**
     * Resolves the in-doubt versions with the rows that were found, so that a later run can
     * continue from this state.
     */
    public void resolveInDoubt(List<ObservedRow> found) {
        Map<RowId, Version> present = new ConcurrentHashMap<>();
        found.forEach(row -> present.put(row.id(), row.version()));
        expectations.replaceAll((id, expected) -> new Expectation(present.get(id), null));
    }

    /**
     * Returns the violations, or an empty list if the stored rows match the results that clients
     * received.
     */
    public List<LedgerProblem> problems(List<ObservedRow> found) {
        var problems = new ArrayList<LedgerProblem>();
        Set<RowId> seen = new HashSet<>();
        for (ObservedRow row : found) {
            if (!seen.add(row.id())) {
                problems.add(new LedgerProblem(Kind.DUPLICATE, row.id(), "is stored twice"));
            }
            checkRow(row).ifPresent(problems::add);
        }
        expectations.forEach((id, expected) -> {
            if (!seen.contains(id) && !expected.allowsAbsence()) {
                problems.add(
                        new LedgerProblem(
                                Kind.LOST, id, "is lost: acknowledged " + expected.acknowledged()));
            }
        });
        return problems;
    }

    private Optional<LedgerProblem> checkRow(ObservedRow row) {
        Expectation expected = expectations.get(row.id());
        if (expected == null || expected.acknowledged() == null && expected.inDoubt() == null) {
            return Optional.of(
                    new LedgerProblem(
                            Kind.PHANTOM,
                            row.id(),
                            "is stored although it was rejected or never sent"));
        }
        if (!expected.allows(row.version())) {
            return Optional.of(
                    new LedgerProblem(
                            classify(row.version(), expected.acknowledged()),
                            row.id(),
                            "is stored as " + row.version() + ", expected " + expected));
        }
        return row.corruption()
                .map(corruption -> new LedgerProblem(Kind.CORRUPT, row.id(), corruption));
    }

    private static Kind classify(Version found, @Nullable Version acknowledged) {
        if (acknowledged == null || !found.isBefore(acknowledged)) return Kind.PHANTOM;
        return acknowledged.deleted() && !found.deleted() ? Kind.RESURRECTED : Kind.LOST;
    }
}
