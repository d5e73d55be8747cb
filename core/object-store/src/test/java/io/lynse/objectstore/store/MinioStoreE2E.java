package io.lynse.objectstore.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.objectstore.backup.GarbageSweep;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.restore.GuardedObjectStore;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;
import io.lynse.testkit.process.MinioServer;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;

/** Runs the contract against MinIO, and checks outages. */
@EnabledIf("io.lynse.testkit.process.MinioServer#isInstalled")
class MinioStoreE2E extends S3StoreContract {

    private static MinioServer server;

    @BeforeAll
    static void startServer() throws IOException {
        server = new MinioServer(Repository.freshDirectory("minio-store")).start();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Override
    URI endpoint() {
        return URI.create(server.endpoint());
    }

    @Test
    void wrongRegionIsReported() {
        try (ObjectStore other = open(BUCKET, "eu-west-1", endpoint(), CREDENTIALS)) {
            assertAllFail(other, StoreFailure.MISCONFIGURED, "Set storage.s3_region");
        }
    }

    @Test
    void sweepReportsAVersionedBucket() {
        try (S3Client client = client(endpoint());
                ObjectStore bucket = open("versioned", REGION, endpoint(), CREDENTIALS)) {
            client.createBucket(request -> request.bucket("versioned"));
            var sweep = new GarbageSweep(new GuardedObjectStore(bucket), Duration.ofHours(1));
            for (int epoch = 1; epoch <= 2; epoch++)
                bucket.put(BucketLayout.image("c", epoch), BYTES);
            Instant later = Instant.now().plus(Duration.ofHours(2));
            assertThat(sweep.run("c", later, _ -> {}).result())
                    .containsEntry("objects", 1)
                    .containsEntry("versioned_bucket", false);

            client.putBucketVersioning(request ->
                    request.bucket("versioned")
                            .versioningConfiguration(
                                    v -> v.status(BucketVersioningStatus.ENABLED)));
            bucket.put(BucketLayout.image("c", 3), BYTES);
            assertThat(sweep.run("c", later, _ -> {}).result())
                    .containsEntry("objects", 1)
                    .containsEntry("versioned_bucket", true);

            client.putBucketVersioning(request ->
                    request.bucket("versioned")
                            .versioningConfiguration(
                                    v -> v.status(BucketVersioningStatus.SUSPENDED)));
            bucket.put(BucketLayout.image("c", 4), BYTES);
            assertThat(sweep.run("c", later, _ -> {}).result())
                    .containsEntry("objects", 1)
                    .containsEntry("versioned_bucket", false);
        }
    }

    @Test
    void storeRecoversAfterARestartOfTheServer() throws IOException {
        store.put("a", BYTES);
        server.stop();
        try {
            assertAllFail(store, StoreFailure.UNAVAILABLE, server.endpoint());
        } finally {
            server.start();
        }
        assertThat(read("a", 0)).isEqualTo(BYTES);
    }

    @Test
    void uploadToAHungServerTimesOut() throws IOException {
        server.pause();
        try {
            // A whole part exceeds the socket's buffers, so the write itself blocks.
            var part = new byte[S3ObjectStore.PART_BYTES];
            assertFails(() -> store.put("a", part), StoreFailure.UNAVAILABLE, server.endpoint());
        } finally {
            server.resume();
        }
        store.put("b", BYTES);
        assertThat(read("b", 0)).isEqualTo(BYTES);
    }
}
