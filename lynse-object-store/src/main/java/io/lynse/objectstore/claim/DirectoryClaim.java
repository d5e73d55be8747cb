package io.lynse.objectstore.claim;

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

    private final ObjectStore store;
    private final Path anchor;
    private final Path file;
    private final Path takeover;
    private @Nullable ClaimFile state; // Null until the anchor exists.
    private boolean renewed;
    private volatile @Nullable String problem;

    DirectoryClaim(ObjectStore store, Path anchor) {
        this.store = store;
        this.anchor = anchor.toAbsolutePath().normalize();
        file = Path.of(this.anchor + ".claim");
        takeover = Path.of(this.anchor + ".takeover");
    }

    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    /**
     * Checks that this process may change the store. The first check of a process also renews the
     * claim. Blocks.
     *
     * @param cluster the process's cluster, or null for the cluster that it last wrote to
     * @throws ObjectStoreException MISCONFIGURED if it may not
     */
    synchronized void verify(@Nullable String cluster, boolean renew) {
        try {
            if (!Files.exists(anchor)) return;
            Fingerprint current = Fingerprint.of(anchor);
            ClaimFile known = load(current);
            String target = cluster == null ? known.cluster() : cluster;
            if (target.isEmpty()) return;
            if (known.cluster().isEmpty() && wasCopiedAfterLastUpload(target)) {
                known = ClaimFile.unused(current.unknownOriginal());
                state = known;
                known.write(file);
            } else if (!known.cluster().isEmpty() && !known.cluster().equals(target)) {
                known = ClaimFile.unused(known.anchor());
            }
            List<Claim> stored = storedClaims(target, known);
            boolean takesOver = Files.exists(takeover);
            if (!takesOver) requireOwner(target, known, stored, current);
            if (renew || takesOver || !renewed) renew(target, known, stored, current, takesOver);
            if (problem != null) log.atInfo().log("this node may change the object store again");
            problem = null;
        } catch (IOException failure) {
            throw new ObjectStoreException(
                    StoreFailure.UNAVAILABLE,
                    "cannot update " + file + ": " + failure + "; check the disk",
                    failure);
        }
    }

    private ClaimFile load(Fingerprint current) throws IOException {
        ClaimFile known = state;
        // A new node id, as --adopt-copy assigns it, makes this another directory.
        if (known == null || !known.anchor().directory().equals(current.directory())) {
            known = ClaimFile.open(file, current);
            state = known;
            problem = null;
            renewed = false;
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
                                .anyMatch(
                                        each ->
                                                each.cluster().equals(cluster)
                                                        && each.lastUpload().isBefore(created));
    }

    private void renew(
            String cluster,
            ClaimFile known,
            List<Claim> stored,
            Fingerprint current,
            boolean takesOver)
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
        store.put(prefix + claim.name(), CONTENT);
        Files.deleteIfExists(takeover);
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
        boolean copied = current.isCopyOf(known.anchor());
        String prefix = BucketLayout.clusterPrefix(cluster);
        boolean usedWithoutClaim =
                copied && known.cluster().isEmpty() && !store.listDirectories(prefix).isEmpty();
        ClaimDecision decision =
                ClaimPolicy.decide(known.claim(), stored, copied, usedWithoutClaim);
        if (decision == ClaimDecision.OWNER) return;
        String reason =
                "uploads, backups and sweeps are suspended, because "
                        + (decision == ClaimDecision.COPY
                                ? "this data directory is a copy, and the original uses "
                                : "another node with a copy of this data directory has used ")
                        + store.locate(prefix)
                        + ". If this node is a test copy, leave it so. If it is production, stop"
                        + " the other copy for good, and run `touch "
                        + takeover
                        + "`";
        if (problem == null)
            log.atWarn()
                    .addKeyValue("reason", reason)
                    .log("this node must not change the object store");
        problem = reason;
        if (decision == ClaimDecision.SUPERSEDED) SweepHold.store(store, cluster);
        throw new ObjectStoreException(StoreFailure.MISCONFIGURED, reason, null);
    }
}
