package io.lynse.config.settings;

import io.lynse.config.definition.Env;
import io.lynse.config.definition.Layout;
import io.lynse.config.definition.Setting;
import io.lynse.config.definition.SettingGroup;
import io.lynse.config.definition.Syntax;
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

/** The settings of the object store. */
@SettingGroup(topic = "store")
@ConfigurationProperties("lynse.store")
public record StoreSettings(
        @Env("LYNSE_STORAGE_S3_BUCKET")
                @Setting(
                        section = "storage",
                        label = "NAME",
                        help = "S3 bucket for uploads, backups and sealed log blocks.")
                @DefaultValue("")
                String bucket,
        @Env("LYNSE_STORAGE_S3_REGION")
                @Setting(
                        needs = "--storage-s3-bucket",
                        section = "storage",
                        label = "REGION",
                        help = "Region of the bucket.")
                @DefaultValue("us-east-1")
                String region,
        @Env("LYNSE_STORAGE_S3_PREFIX")
                @Setting(
                        needs = "--storage-s3-bucket",
                        section = "storage",
                        label = "PATH",
                        help = "Path in the bucket below which Lynse stores all objects.")
                @DefaultValue("")
                String prefix,
        @Env("LYNSE_STORAGE_S3_ENDPOINT")
                @Setting(
                        needs = "--storage-s3-bucket",
                        section = "storage",
                        syntax = Syntax.URL,
                        defaultText = "AWS",
                        help = "URL of an S3-compatible server, without credentials.")
                @DefaultValue("")
                String endpoint,
        @Env("LYNSE_STORAGE_S3_FORCE_PATH_STYLE")
                @Setting(
                        needs = "--storage-s3-bucket",
                        section = "storage",
                        syntax = Syntax.OPTIONAL_BOOLEAN,
                        help =
                                "Puts the bucket in the URL's path instead of its host name, as"
                                        + " MinIO requires.")
                @DefaultValue("false")
                boolean forcePathStyle,
        @Env("LYNSE_STORAGE_S3_CA_BUNDLE")
                @Setting(
                        section = "storage",
                        label = "FILE",
                        defaultText = "`AWS_CA_BUNDLE`",
                        help = "PEM file with additional CA certificates for the S3 server.")
                @Nullable String caBundle,
        @Env("LYNSE_STORAGE_OBJECT_STORE_DIR")
                @Setting(
                        section = "storage",
                        label = "DIR",
                        help =
                                "Directory to use instead of a bucket, shared by all nodes. Setting"
                                        + " both is an error.")
                @DefaultValue("")
                String directory,
        @Env("LYNSE_STORAGE_UPLOAD_INTERVAL")
                @Setting(
                        needs = {"--storage-s3-bucket", "--storage-object-store-dir"},
                        section = "storage",
                        help = "Longest time from a write to the start of its upload.")
                @DefaultValue("60s")
                Duration uploadInterval,
        @Env("LYNSE_STORAGE_GC_GRACE_PERIOD")
                @Setting(
                        needs = {"--storage-s3-bucket", "--storage-object-store-dir"},
                        section = "storage",
                        help =
                                "How long garbage collection keeps an object that is no longer"
                                        + " needed.")
                @DefaultValue("24h")
                Duration gracePeriod,
        @Env("LYNSE_STORAGE_SEGMENT_CACHE_SIZE")
                @Setting(
                        needs = {"--storage-s3-bucket", "--storage-object-store-dir"},
                        ignoredIn = Layout.COORDINATOR,
                        section = "storage",
                        help = "Size of the disk cache for log blocks in the store, per process.")
                @DefaultValue("10GB")
                DataSize cacheSize) {

    /**
     * Returns the location of the store, if one is configured.
     *
     * @throws IllegalArgumentException if a value is invalid
     */
    public Optional<ObjectStoreSettings> location() {
        if (bucket.isEmpty()) {
            return directory.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new StoreDirectory(Path.of(directory)));
        }
        if (!directory.isEmpty()) {
            throw new IllegalArgumentException(
                    "storage.s3_bucket and storage.object_store_dir are both set; remove one");
        }
        var location =
                new S3Bucket(bucket, region, prefix, endpointUrl(), forcePathStyle, caBundle);
        // An unusable CA file is reported like any other invalid setting.
        location.readCaBundle();
        return Optional.of(location);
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
