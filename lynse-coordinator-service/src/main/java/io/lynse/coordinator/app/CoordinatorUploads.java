package io.lynse.coordinator.app;

import io.lynse.coordinator.admin.ResumeUploadsService;
import io.lynse.coordinator.app.controller.UploadController;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.lease.LeaseElector;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.upload.ImageUploader;
import io.lynse.coordinator.upload.PrimaryClaims;
import io.lynse.model.cluster.UploadReport;
import io.lynse.objectstore.claim.ClaimedObjectStore;
import io.lynse.objectstore.store.ConfiguredStore;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import java.nio.file.Path;

/** Adds the upload of the cluster image to a {@link CoordinatorNode}. */
@Configuration(proxyBeanMethods = false)
class CoordinatorUploads {
    @Bean(initMethod = "start")
    ImageUploader imageUploader(
            ConfiguredStore store,
            MetadataAuthority authority,
            LeaseElector lease,
            ClusterHealth health,
            MeterRegistry registry,
            @Value("${lynse.claim-anchor:}") String claimAnchor) {
        // A coordinator without a data directory has no node id to serve as the anchor.
        if (store.store().isPresent() && !claimAnchor.isEmpty())
            ClaimedObjectStore.createAnchor(Path.of(claimAnchor));
        var uploader =
                new ImageUploader(
                        store, authority, lease, () -> PrimaryClaims.of(authority.image(), health));
        health.trackImageUploads(uploader::report);
        Gauge.builder(
                        "lynse.image.upload.failing",
                        () -> uploader.report().filter(UploadReport::isFailing).isPresent() ? 1 : 0)
                .register(registry);
        return uploader;
    }

    @Bean
    UploadController uploadController(MetadataAuthority authority, GroupCalls groups) {
        return new UploadController(new ResumeUploadsService(authority, groups));
    }
}
