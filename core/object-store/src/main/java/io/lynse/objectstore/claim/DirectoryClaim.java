package io.lynse.objectstore.claim;

import io.lynse.error.IoErrors;
import io.lynse.objectstore.claim.ClaimFile.Fingerprint;
import io.lynse.objectstore.claim.ClaimPolicy.Claim;
import io.lynse.objectstore.claim.ClaimPolicy.ClaimDecision;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Verifies and renews the claim of one data directory, as {@link ClaimPolicy} decides. Thread-safe.
 */
final class DirectoryClaim {
    private static final Logger log = LoggerFactory.getLogger(DirectoryClaim.class);
    private static final byte[] CONTENT =
            "This data directory is in use.\n".getBytes(StandardCharsets.UTF_8);
    private static final String COPY_ADVICE =
            ". If this node is a test copy, leave it so. If it is production, stop the other copy"
                    + " for good, and run";

    /** When a verification also renews the claim. */
    enum Renewal {
        ALWAYS,
        /** Unless this process has already renewed the claim. */
        ONCE,
        /** Like {@link #ONCE}, but the store may refuse the PUT, as a full bucket does. */
        IF_POSSIBLE
    }

    private final ObjectStore store;
    private final Path anchor;
    private final Path file;
    private final Path takeover;
    private final Path confirmation;
    private @Nullable ClaimFile state; // Null until the anchor exists.
    private boolean renewed;
    private boolean confirmed; // An operator has stated that this directory is the original.
    private boolean takeoverPending; // The takeover file was consumed before the first upload.
    private volatile @Nullable String problem;

    DirectoryClaim(ObjectStore store, Path anchor) {
        this.store = store;
        this.anchor = anchor.toAbsolutePath().normalize();
        file = Path.of(this.anchor + ".claim");
        takeover = Path.of(this.anchor + ".takeover");
        confirmation = Path.of(this.anchor + ".original");
    }

    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    /**
     * Checks that this process may change the store. Blocks.
     *
     * @param cluster the process's cluster, or null for the cluster that it last wrote to
     * @throws ObjectStoreException MISCONFIGURED if it may not
     */
    synchronized void verify(@Nullable String cluster, Renewal renewal) {
        try {
            if (!Files.exists(anchor)) return;
            Fingerprint current = Fingerprint.of(anchor);
            ClaimFile known = load(current);
            // A later copy of the directory must not inherit the file.
            if (Files.exists(confirmation) && Files.deleteIfExists(confirmation)) confirmed = true;
            String target = cluster == null ? known.cluster() : cluster;
            if (target.isEmpty()) {
                verifyUnused(known, current);
                return;
            }
            if (known.cluster().isEmpty() && wasCopiedAfterLastUpload(target)) {
                known = ClaimFile.unused(current.unknownOriginal());
                state = known;
                known.write(file);
            } else if (!known.cluster().isEmpty() && !known.cluster().equals(target)) {
                known = ClaimFile.unused(known.anchor());
            }
            List<Claim> stored = storedClaims(target, known);
            boolean takesOver = takeoverPending || Files.exists(takeover);
            if (!takesOver) requireOwner(target, known, stored, current);
            if (renewal == Renewal.ALWAYS || takesOver || !renewed) {
                renew(target, known, stored, current, takesOver, renewal);
            }
            if (problem != null) log.atInfo().log("this node may change the object store again");
            problem = null;
        } catch (IOException failure) {
            throw new ObjectStoreException(
                    StoreFailure.UNAVAILABLE,
                    "cannot update " + file + ": " + IoErrors.describe(failure, file),
                    failure);
        }
    }

    /**
     * Like {@link #verify}, and requires a renewal by this process or an operator's confirmation.
     * Only a renewal distinguishes a directory from a snapshot of its volume.
     */
    synchronized void requireOriginal(String cluster) {
        verify(cluster, Renewal.IF_POSSIBLE);
        if (state == null || renewed || confirmed) return;
        throw new ObjectStoreException(
                StoreFailure.MISCONFIGURED,
                "this node has not stored its claim since it started, so its data directory may be"
                        + " a copy. If this node is production, run `touch "
                        + confirmation
                        + "`",
                null);
    }

    /**
     * Detects a problem without renewing the claim, so the process does not need the lock of the
     * data directory yet. Blocks.
     */
    synchronized void inspect() {
        if (state != null || !Files.exists(anchor) || !Files.exists(file) || Files.exists(takeover))
            return;
        try {
            Fingerprint current = Fingerprint.of(anchor);
            updateProblem(ClaimFile.open(file, current), current);
        } catch (IOException failure) {
            log.atDebug().setCause(failure).log("cannot read the claim of the data directory");
        }
    }

    /**
     * Checks a directory that has never changed the store. Consumes the takeover file, because a
     * later copy of the directory would inherit it.
     */
    private void verifyUnused(ClaimFile known, Fingerprint current) throws IOException {
        if (Files.exists(takeover)) {
            known = ClaimFile.unused(current);
            known.write(file);
            state = known;
            Files.deleteIfExists(takeover);
            takeoverPending = true;
        }
        updateProblem(known, current);
    }

    private void updateProblem(ClaimFile known, Fingerprint current) {
        String cluster = known.cluster();
        List<Claim> stored = cluster.isEmpty() ? List.of() : storedClaims(cluster, known);
        ClaimDecision decision = decide(cluster, known, stored, current);
        if (decision == ClaimDecision.OWNER) problem = null;
        else reject(decision, cluster);
    }

    private ClaimFile load(Fingerprint current) throws IOException {
        ClaimFile known = state;
        // A new node id, as --adopt-copy assigns it, makes this another directory.
        if (known == null || !known.anchor().directory().equals(current.directory())) {
            known = ClaimFile.open(file, current);
            state = known;
            renewed = false;
            takeoverPending = false;
        }
        return known;
    }

    /**
     * Detects the copy of a directory that has no claim file, if the copy has preserved the
     * modification times.
     */
    private boolean wasCopiedAfterLastUpload(String cluster) throws IOException {
        BasicFileAttributes times = Files.readAttributes(anchor, BasicFileAttributes.class);
        Instant created = times.creationTime().toInstant();
        return created.isAfter(times.lastModifiedTime().toInstant().plusSeconds(1))
                && new BucketReader(store)
                        .clusters().stream()
                                .anyMatch(each ->
                                        each.cluster().equals(cluster)
                                                && each.lastUpload().isBefore(created));
    }

    private void renew(
            String cluster,
            ClaimFile known,
            List<Claim> stored,
            Fingerprint current,
            boolean takesOver,
            Renewal renewal)
            throws IOException {
        String token = UUID.randomUUID().toString();
        Claim claim =
                takesOver
                        ? ClaimPolicy.takeOver(known.claim(), stored, token)
                        : ClaimPolicy.renew(known.claim(), stored, token);
        var next = new ClaimFile(current, cluster, claim);
        try {
            next.write(file);
        } catch (IOException failure) {
            // A full disk must not stop the uploads, because they free space.
            if (takesOver) throw failure;
            log.atDebug().setCause(failure).log("cannot renew the claim of the data directory");
            return;
        }
        state = next;
        String prefix = BucketLayout.directoryClaimsPrefix(cluster, current.directory());
        try {
            store.put(prefix + claim.name(), CONTENT);
        } catch (ObjectStoreException refused) {
            if (takesOver || renewal != Renewal.IF_POSSIBLE) throw refused;
            requireOwner(cluster, next, storedClaims(cluster, next), current);
            return;
        }
        Files.deleteIfExists(takeover);
        takeoverPending = false;
        // Each process lists after its own PUT, so at most one wins a generation.
        List<Claim> after = storedClaims(cluster, next);
        requireOwner(cluster, next, after, current);
        renewed = true;
        for (Claim old : after) {
            if (!old.equals(claim)) store.delete(prefix + old.name());
        }
    }

    private List<Claim> storedClaims(String cluster, ClaimFile known) {
        String prefix = BucketLayout.directoryClaimsPrefix(cluster, known.anchor().directory());
        return Claim.parse(
                store.list(prefix).stream()
                        .map(each -> each.key().substring(prefix.length()))
                        .toList());
    }

    private void requireOwner(
            String cluster, ClaimFile known, List<Claim> stored, Fingerprint current) {
        ClaimDecision decision = decide(cluster, known, stored, current);
        if (decision == ClaimDecision.OWNER) return;
        String reason = reject(decision, cluster);
        if (decision != ClaimDecision.COPY) SweepHold.store(store, cluster);
        throw new ObjectStoreException(StoreFailure.MISCONFIGURED, reason, null);
    }

    /** If the cluster is empty, the objects of any cluster count as the original's. */
    private ClaimDecision decide(
            String cluster, ClaimFile known, List<Claim> stored, Fingerprint current) {
        boolean copied = current.isCopyOf(known.anchor());
        boolean usedWithoutClaim =
                copied
                        && known.cluster().isEmpty()
                        && !store.listDirectories(prefix(cluster)).isEmpty();
        return ClaimPolicy.decide(known.claim(), stored, copied, usedWithoutClaim);
    }

    private static String prefix(String cluster) {
        return cluster.isEmpty() ? "" : BucketLayout.clusterPrefix(cluster);
    }

    /** Records the problem, and returns its description. */
    private String reject(ClaimDecision decision, String cluster) {
        String location = store.locate(prefix(cluster));
        String cause =
                switch (decision) {
                    case OWNER -> throw new IllegalArgumentException("an owner has no problem");
                    case COPY ->
                            "this data directory is a copy, and the original uses "
                                    + location
                                    + COPY_ADVICE;
                    case SUPERSEDED ->
                            "another node with a copy of this data directory has used "
                                    + location
                                    + COPY_ADVICE;
                    case OUTDATED_STORE ->
                            location
                                    + " is older than the store that this node last used, and may"
                                    + " lack log blocks. If you are moving to another bucket, stop"
                                    + " every node, synchronize the bucket again, and delete "
                                    + store.locate(BucketLayout.sweepHold(cluster))
                                    + ". To use the store as it is, delete that object, and run";
                };
        String reason =
                "uploads, backups and sweeps are suspended, because "
                        + cause
                        + " `touch "
                        + takeover
                        + "`";
        if (problem == null)
            log.atWarn()
                    .addKeyValue("reason", reason)
                    .log("this node must not change the object store");
        problem = reason;
        return reason;
    }
}
