package io.lynse.coordinator.collection;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * Resolves database and collection names. If the local image lacks a name, the metadata owners are
 * consulted before the name is reported as missing.
 */
public final class CatalogLookup {

    /** The longest wait for the metadata owners to confirm an image. */
    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(15);

    /**
     * The timeout of, and the minimum interval between, metadata checks after a dimension mismatch.
     * It is short, so that the client gets its error promptly even without a quorum.
     */
    private static final Duration MISMATCH_CHECK_INTERVAL = Duration.ofSeconds(1);

    private final MetadataAuthority authority;
    private final SharedConfirmations confirmations;
    private volatile long lastMismatchCheckNanos =
            System.nanoTime() - MISMATCH_CHECK_INTERVAL.toNanos();

    public CatalogLookup(MetadataAuthority authority) {
        this.authority = authority;
        this.confirmations = new SharedConfirmations(authority::confirmedImage);
    }

    /**
     * Returns the name of the collection to which an alias points, or any other name unchanged.
     *
     * <p>After a switch the old collection still serves requests, so no shard group could detect an
     * outdated alias. The metadata owners therefore confirm every name that is not a known
     * collection.
     */
    public CollectionName resolve(CollectionName name) {
        if (authority.image().collection(name) != null) return name;
        return confirmations
                .confirmedImage(Deadline.after(CONFIRM_TIMEOUT))
                .collectionByAlias(name)
                .map(CollectionImage::name)
                .orElse(name);
    }

    /** Confirms the local image, unless the metadata owners are unavailable. */
    public void refresh() {
        try {
            ClusterImage _ = confirmations.confirmedImage(Deadline.after(MISMATCH_CHECK_INTERVAL));
        } catch (LynseException unavailable) {
            // The client gets the error that the local image gave.
        }
    }

    /**
     * Returns the collection with this name.
     *
     * @throws LynseException NotFound if the database or the collection does not exist
     */
    public CollectionImage require(CollectionName name) {
        // An outdated image can show a collection whose name has become an alias, so that resolve
        // returned the name unchanged. If find returns nothing, it has just confirmed the image.
        return find(name)
                .or(() -> authority.image().collectionByAlias(name))
                .orElseThrow(() ->
                        new LynseException(
                                new LynseError.NotFound("collection", name.collection())));
    }

    /**
     * Runs a request on the collection with this name.
     *
     * <p>If the request fails because the collection was dropped, it is retried on the collection
     * that has the name now. Nothing is applied twice, because the effects of the first attempt
     * were dropped with the old collection. It also follows a resharding; see {@link
     * #withCurrentGeneration}.
     *
     * @throws LynseException NotFound if no collection has the name any more, or any failure of the
     *     request
     */
    public <T> T withCollection(CollectionName name, Function<CollectionImage, T> request) {
        return withDefinition(
                name,
                collection -> {
                    collection.properties().requireComplete(name);
                    return request.apply(collection);
                });
    }

    /**
     * Like {@link #withCollection}, for a request that also applies to an incomplete collection.
     */
    public <T> T withDefinition(CollectionName name, Function<CollectionImage, T> request) {
        while (true) {
            CollectionImage collection = require(name);
            try {
                return withCurrentGeneration(collection, request);
            } catch (LynseException failed) {
                if (authority.image().collectionByOrigin(collection.origin()).isPresent()) {
                    throw failed;
                }
            }
        }
    }

    /**
     * Runs a request, and repeats it if a resharding has replaced the generation.
     *
     * <p>Effects survive a resharding. The request is therefore repeated only after Sealed or
     * NotFound, which a request must not throw once it may have changed anything.
     */
    public <T> T withCurrentGeneration(
            CollectionImage known, Function<CollectionImage, T> request) {
        CollectionImage collection = known;
        while (true) {
            try {
                return request.apply(collection);
            } catch (LynseException failed) {
                collection = successorAfter(failed.error(), collection).orElseThrow(() -> failed);
            }
        }
    }

    private Optional<CollectionImage> successorAfter(LynseError error, CollectionImage used) {
        boolean missing = error instanceof LynseError.NotFound;
        if (!missing && !(error instanceof LynseError.Sealed)) return Optional.empty();
        ClusterImage image = authority.image();
        // This also lets the local image show a drop.
        if (missing && image.collection(used.id()).isPresent()) image = confirmedImage();
        return image.collectionByOrigin(used.origin())
                .filter(current -> current.id().value() > used.id().value());
    }

    /**
     * Runs a request that carries vectors of the given dimension. On a mismatch, first checks that
     * the collection has not been dropped and recreated.
     */
    public <T> T withCollection(
            CollectionName name, int dimension, Function<CollectionImage, T> request) {
        return withCollection(
                name,
                collection -> {
                    boolean fits =
                            collection.dimension() == 0 || collection.dimension() == dimension;
                    if (!fits && !probablyStillExists(collection.origin())) {
                        throw new LynseException(
                                new LynseError.NotFound("collection", collection.id().toString()));
                    }
                    return request.apply(collection);
                });
    }

    /**
     * Checks whether a collection still exists after a dimension mismatch. A mismatch is almost
     * always a client error and tends to repeat, so the metadata owners are consulted at most once
     * per second. If they are unavailable, the local image is trusted.
     */
    private boolean probablyStillExists(CollectionId origin) {
        long now = System.nanoTime();
        if (now - lastMismatchCheckNanos < MISMATCH_CHECK_INTERVAL.toNanos()) return true;
        lastMismatchCheckNanos = now;
        try {
            return authority
                    .confirmedImage(Deadline.after(MISMATCH_CHECK_INTERVAL))
                    .collectionByOrigin(origin)
                    .isPresent();
        } catch (LynseException unavailable) {
            return true;
        }
    }

    /**
     * Returns the collection with this name, if it exists.
     *
     * @throws LynseException NotFound if the database does not exist
     */
    public Optional<CollectionImage> find(CollectionName name) {
        CollectionImage known = authority.image().collection(name);
        if (known != null) return Optional.of(known);
        ClusterImage confirmed = confirmedImage();
        if (!confirmed.databases().contains(name.database())) {
            throw new LynseException(new LynseError.NotFound("database", name.database()));
        }
        return Optional.ofNullable(confirmed.collection(name));
    }

    /**
     * Returns a named vector field. Another coordinator may just have created it, so the metadata
     * owners are consulted before it is reported as missing.
     *
     * @throws LynseException InvalidArgument if the field does not exist
     */
    public VectorField requireVectorField(CollectionImage collection, String field) {
        return collection
                .vectorField(field)
                .or(() ->
                        confirmedImage()
                                .collectionByOrigin(collection.origin())
                                .flatMap(latest -> latest.vectorField(field)))
                .orElseThrow(() ->
                        new LynseException(
                                LynseError.invalid(
                                        "vector_field",
                                        "Invalid argument: vector field '"
                                                + field
                                                + "' does not exist")));
    }

    public boolean hasDatabase(String name) {
        return authority.image().databases().contains(name)
                || confirmedImage().databases().contains(name);
    }

    public ClusterImage confirmedImage() {
        return authority.confirmedImage(Deadline.after(CONFIRM_TIMEOUT));
    }
}
