package io.lynse.tests.ledger;

import io.lynse.model.RowId;
import io.lynse.tests.ledger.LedgerProblem.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Records the write results that clients received. For each row it keeps the last acknowledged version, and possibly a later version with an unknown outcome. Any other version was rejected or never sent, and must not be stored.
 *
 * <p>Thread-safe as long as each row is written by only one thread. Any thread may read.
 */
public final class Ledger {

    private final Map<RowId, Account> accounts = new ConcurrentHashMap<>();
    private final List<RowId> known = new ArrayList<>(); // guarded by itself

    /**
     * The expected state of one row.
     *
     * @param inDoubt a version that was sent after {@code acknowledged} and got no response; it may or may not be stored
     */
    private record Account(@Nullable Version acknowledged, @Nullable Version inDoubt) {

        static final Account EMPTY = new Account(null, null);

        boolean allows(Version found) {
            return found.equals(acknowledged) || found.equals(inDoubt);
        }

        boolean allowsAbsence() {
            return acknowledged == null;
        }

        int least() {
            return acknowledged == null ? 0 : acknowledged.number();
        }
    }

    public void acknowledged(Version version) {
        change(version, _ -> new Account(version, null));
    }

    /** Records a version that was sent and has no response so far. */
    public void inDoubt(Version version) {
        change(version, account -> new Account(account.acknowledged(), version));
    }

    /** Records a rejected version. The previously acknowledged version remains; if there is none, the row must not exist. */
    public void refused(Version version) {
        change(version, account -> version.equals(account.inDoubt()) ? new Account(account.acknowledged(), null) : account);
    }

    private void change(Version version, UnaryOperator<Account> change) {
        accounts.compute(version.id(), (id, account) -> {
            if (account == null) {
                synchronized (known) {
                    known.add(id);
                }
            }
            return change.apply(account == null ? Account.EMPTY : account);
        });
    }

    public long acknowledgedRows() {
        return accounts.values().stream().filter(account -> !account.allowsAbsence()).count();
    }

    // ---- reads concurrent with writes

    /**
     * A read of one row that is in progress.
     *
     * @param least the version number that was acknowledged when the read began, or 0 if there was none
     */
    public record Reading(RowId id, int least) {}

    /** Begins a read of a random row. Returns empty if no row has been sent yet. */
    public Optional<Reading> begin(Random random) {
        RowId id;
        synchronized (known) {
            if (known.isEmpty()) return Optional.empty();
            id = known.get(random.nextInt(known.size()));
        }
        return Optional.of(new Reading(id, accounts.getOrDefault(id, Account.EMPTY).least()));
    }

    /**
     * Checks the result of a read. An in-doubt version that a read returns is committed, so it counts as acknowledged from then on.
     *
     * @param row the row, or null if it was not found. Its tombstone is ignored, because reads by id also return deleted rows
     */
    public Optional<LedgerProblem> end(Reading reading, @Nullable ObservedRow row) {
        RowId id = reading.id();
        int found = row == null ? 0 : row.version().number();
        Account account = accounts.computeIfPresent(id, (_, before) ->
                before.inDoubt() != null && found == before.inDoubt().number() && !before.inDoubt().deleted() ? new Account(before.inDoubt(), null) : before);
        if (account == null || found > newest(account)) return Optional.of(new LedgerProblem(Kind.PHANTOM, id, "was read as " + found + ", expected " + account));
        if (row != null && row.damage().isPresent()) return Optional.of(new LedgerProblem(Kind.DAMAGED, id, row.damage().orElseThrow()));
        if (found < reading.least()) return Optional.of(new LedgerProblem(Kind.OLD_READ, id, "was read as " + found + ", but version " + reading.least() + " was already acknowledged"));
        return Optional.empty();
    }

    private static int newest(Account account) {
        return account.inDoubt() == null ? account.least() : Math.max(account.least(), account.inDoubt().number());
    }

    // ---- final state, with no writes in progress

    /** Resolves the in-doubt versions with the rows that were found, so that a later run can continue from this state. */
    public void settle(List<ObservedRow> found) {
        Map<RowId, Version> present = new ConcurrentHashMap<>();
        found.forEach(row -> present.put(row.id(), row.version()));
        accounts.replaceAll((id, account) -> new Account(present.get(id), null));
    }

    /** Returns the violations, or an empty list if the stored rows match the results that clients received. */
    public List<LedgerProblem> problems(List<ObservedRow> found) {
        var problems = new ArrayList<LedgerProblem>();
        Set<RowId> seen = new HashSet<>();
        for (ObservedRow row : found) {
            if (!seen.add(row.id())) problems.add(new LedgerProblem(Kind.TWICE, row.id(), "is stored twice"));
            judge(row).ifPresent(problems::add);
        }
        accounts.forEach((id, account) -> {
            if (!seen.contains(id) && !account.allowsAbsence()) problems.add(new LedgerProblem(Kind.LOST, id, "is lost: acknowledged " + account.acknowledged()));
        });
        return problems;
    }

    private Optional<LedgerProblem> judge(ObservedRow row) {
        Account account = accounts.get(row.id());
        if (account == null || account.acknowledged() == null && account.inDoubt() == null) {
            return Optional.of(new LedgerProblem(Kind.PHANTOM, row.id(), "is stored although it was rejected or never sent"));
        }
        if (!account.allows(row.version())) {
            return Optional.of(new LedgerProblem(wrong(row.version(), account.acknowledged()), row.id(), "is stored as " + row.version() + ", expected " + account));
        }
        return row.damage().map(damage -> new LedgerProblem(Kind.DAMAGED, row.id(), damage));
    }

    private static Kind wrong(Version found, @Nullable Version acknowledged) {
        if (acknowledged == null || !found.isBefore(acknowledged)) return Kind.PHANTOM;
        return acknowledged.deleted() && !found.deleted() ? Kind.RESURRECTED : Kind.LOST;
    }
}
