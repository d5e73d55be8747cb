package io.lynse.http.app;

import io.lynse.objectstore.store.ObjectStoreSettings;
import io.lynse.objectstore.store.ObjectStoreSettings.S3Bucket;
import io.lynse.objectstore.store.ObjectStoreSettings.StoreDirectory;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The properties behind the {@link io.lynse.objectstore.store.ConfiguredStore} bean. */
@ConfigurationProperties("lynse.store")
record StoreSettings(
        @DefaultValue("") String bucket,
        @DefaultValue("us-east-1") String region,
        @DefaultValue("") String prefix,
        @DefaultValue("") String endpoint,
        @DefaultValue("false") boolean forcePathStyle,
        @DefaultValue("") String directory,
        @DefaultValue("60s") Duration uploadInterval,
        @DefaultValue("24h") Duration gracePeriod,
        @DefaultValue("10GB") DataSize cacheSize) {

    /**
     * Returns the location of the store, if one is configured.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    Optional<ObjectStoreSettings> location() {
        if (bucket.isEmpty()) {
            return directory.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new StoreDirectory(Path.of(directory)));
        }
        if (!directory.isEmpty()) {
            throw new IllegalArgumentException(
                    "storage.s3_bucket and storage.object_store_dir are both set; remove one");
        }
        return Optional.of(new S3Bucket(bucket, region, prefix, endpointUrl(), forcePathStyle));
    }

    private @Nullable URI endpointUrl() {
        try {
            return endpoint.isEmpty() ? null : new URI(endpoint);
        } catch (URISyntaxException invalid) {
            // The exception's message is omitted, because a URL can contain a password.
            throw new IllegalArgumentException(
                    "storage.s3_endpoint is not a valid URL: " + invalid.getReason());
        }
    }
}
