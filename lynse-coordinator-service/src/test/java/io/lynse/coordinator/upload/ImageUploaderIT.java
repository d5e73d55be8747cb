package io.lynse.coordinator.upload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.lease.FixedLeadership;
import io.lynse.coordinator.metadata.InMemoryAuthority;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.objectstore.store.ObjectStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

class ImageUploaderIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final ShardGroupId GROUP = new ShardGroupId("sg0");
    private static final ClusterImage INITIAL =
            ClusterImage.initial(
                    "one",
                    8,
                    Durability.DEFAULT,
                    List.of(
                            new ShardGroupImage(
                                    GROUP,
                                    new MemberImage("http://a:7638", null),
                                    new Epoch(1),
                                    1,
                                    List.of())));

    private final InMemoryAuthority authority = new InMemoryAuthority(INITIAL);
    private final ObjectStore store;
    private PrimaryClaims claims = new PrimaryClaims(true, null);

    ImageUploaderIT(@TempDir Path bucket) {
        store = new DirectoryObjectStore(bucket);
    }

    @Test
    void theLeaderStoresAChangeWithoutARequest() {
        try (ImageUploader uploader = uploader(authority)) {
            propose(new Command.CreateDatabase("shop"));
            assertThat(uploader.report().orElseThrow().pendingUploads()).isOne();
            uploader.start();
            await().atMost(TIMEOUT)
                    .until(() -> uploader.report().orElseThrow().pendingUploads() == 0);
            assertThat(store.list("")).hasSize(1);
        }
    }

    @Test
    void neitherAMembershipChangeNorANewLeaderCausesAnUpload() {
        long first = storeNow(authority);
        propose(new Command.AddReplica(GROUP, "http://b:7638"));
        assertThat(authority.image().metaEpoch()).isGreaterThan(first);
        assertThat(storeNow(authority)).isEqualTo(first);
        assertThat(store.list("")).hasSize(1);
    }

    @Test
    void allocatedIdsAreAMinorChangeThatARequestStores() {
        propose(new Command.CreateDatabase("shop"));
        var spec = new CollectionSpec(2, ElementType.FLOAT32, "");
        propose(new Command.DeclareCollection(new CollectionName("shop", "rows"), spec, null));
        ClusterImage declared = authority.image();
        storeNow(authority);
        propose(new Command.AllocateIds(new CollectionId(1), 100, 0));
        assertThat(ImageChange.between(INITIAL, declared)).isEqualTo(ImageChange.SCHEMA);
        assertThat(ImageChange.between(declared, authority.image()))
                .isEqualTo(ImageChange.ID_COUNTERS);
        assertThat(storeNow(authority)).isEqualTo(authority.image().metaEpoch());
    }

    @Test
    void theOpeningOfAGroupChangesTheStoredImage() {
        var host =
                new HostImage(
                        "a", new NodeId("a"), "grpc://a:9400", Set.of(HostRole.INGEST), "", false);
        ClusterImage forming =
                ClusterImage.initial("one", 8, 1, 1, List.of("a:9400"), List.of(host))
                        .growing()
                        .apply(new MetadataRecord.GroupPlaced(INITIAL.group(GROUP), 2));

        assertThat(ImageChange.between(forming, forming.withAllGroupsOpen(1)))
                .isEqualTo(ImageChange.SCHEMA);
    }

    @Test
    void metadataThatWasRolledBackIsReported() {
        propose(new Command.CreateDatabase("shop"));
        storeNow(authority);
        assertThatThrownBy(() -> storeNow(new InMemoryAuthority(INITIAL)))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        thrown ->
                                assertThat(thrown.error()).isInstanceOf(LynseError.Conflict.class));
        assertThat(store.list("")).hasSize(1);
    }

    @Test
    void noImageIsStoredWhileAPrimaryIsACopy() {
        claims = new PrimaryClaims(true, "a copy");
        assertThatThrownBy(() -> storeNow(authority)).isInstanceOf(LynseException.class);
        assertThat(store.list("")).isEmpty();
    }

    @Test
    void aVanishedImageIsUploadedAgain() {
        var configured =
                new ConfiguredStore(Optional.of(store), Duration.ofNanos(1), Duration.ZERO, 0);
        try (var uploader =
                new ImageUploader(configured, authority, FixedLeadership.alone(), () -> claims)) {
            String key = uploader.storeNow(Deadline.after(TIMEOUT)).key();
            store.delete(key);

            uploader.storeNow(Deadline.after(TIMEOUT));

            assertThat(store.list(key)).hasSize(1);
        }
    }

    private long storeNow(InMemoryAuthority source) {
        try (ImageUploader uploader = uploader(source)) {
            return uploader.storeNow(Deadline.after(TIMEOUT)).metaEpoch();
        }
    }

    private ImageUploader uploader(InMemoryAuthority source) {
        return new ImageUploader(
                ConfiguredStore.of(store), source, FixedLeadership.alone(), () -> claims);
    }

    private void propose(Command command) {
        authority.propose(command, Deadline.after(TIMEOUT));
    }
}
