package io.lynse.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.CoordinatorImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/** The lease lasts 6 s. Times are seconds on one coordinator's clock. */
class CoordinatorLivenessTest {

    private static final LeaseImage.Holder ME = new LeaseImage.Holder("c1", "x");
    private static final LeaseImage.Holder DUPLICATE = new LeaseImage.Holder("c1", "y");
    private static final LeaseImage.Holder OTHER = new LeaseImage.Holder("c2", "z");
    private static final LeaseEpoch FIRST = LeaseEpoch.NONE.next();

    private ClusterImage image =
            ClusterImage.initial(
                    "cluster-1",
                    8,
                    Durability.DEFAULT,
                    List.of(
                            new ShardGroupImage(
                                    new ShardGroupId("sg0"),
                                    new MemberImage("http://a:1", null),
                                    new Epoch(1),
                                    1,
                                    List.of())));
    private final CoordinatorLiveness liveness =
            new CoordinatorLiveness(Duration.ofSeconds(6), ME, null);

    @Test
    void coordinatorIsAliveForOneLeaseAfterAHeartbeat() {
        announced(OTHER, 1, at(10));
        assertThat(others(15.9)).containsExactly(OTHER);
        assertThat(others(16)).isEmpty();
    }

    @Test
    void unchangedCounterIsNotAHeartbeat() {
        announced(OTHER, 1, at(10));
        liveness.observe(image, at(15));
        assertThat(others(16)).isEmpty();
        announced(OTHER, 2, at(17));
        assertThat(others(22.9)).containsExactly(OTHER);
    }

    @Test
    void renewalIsAHeartbeat() {
        announced(OTHER, 1, at(10));
        leased(new LeaseImage(FIRST, OTHER, 1), at(12));
        leased(new LeaseImage(FIRST, OTHER, 2), at(15));
        assertThat(others(20.9)).containsExactly(OTHER);
        assertThat(others(21)).isEmpty();
    }

    @Test
    void losingTheLeaseIsNotAHeartbeat() {
        announced(OTHER, 1, at(10));
        leased(new LeaseImage(FIRST, OTHER, 1), at(12));
        leased(new LeaseImage(FIRST.next(), ME, 0), at(17));
        assertThat(others(18)).isEmpty();
    }

    @Test
    void announcesThreeTimesPerLease() {
        assertThat(liveness.tryAnnounce(at(0), false)).isTrue();
        assertThat(liveness.tryAnnounce(at(1.9), false)).isFalse();
        assertThat(liveness.tryAnnounce(at(2), false)).isTrue();
        assertThat(liveness.tryAnnounce(at(3), false)).isFalse();
    }

    @Test
    void leaderAnnouncesOnlyWhileUnregistered() {
        assertThat(liveness.tryAnnounce(at(0), true)).isTrue();
        announced(ME, 1, at(0));
        assertThat(liveness.tryAnnounce(at(10), true)).isFalse();
        image = image.apply(new MetadataRecord.CoordinatorRetired(ME));
        liveness.observe(image, at(11));
        assertThat(liveness.tryAnnounce(at(11), true)).isTrue();
    }

    @Test
    void reportsOlderDuplicateWhileItIsAlive() {
        announced(DUPLICATE, 1, at(0));
        announced(ME, 1, at(1));
        assertThat(liveness.olderDuplicate(at(5.9)).map(CoordinatorImage::process))
                .contains(DUPLICATE);
        assertThat(liveness.olderDuplicate(at(6))).isEmpty();
    }

    @Test
    void ignoresNewerDuplicatesAndOtherIds() {
        announced(OTHER, 1, at(0));
        announced(ME, 1, at(1));
        announced(DUPLICATE, 1, at(2));
        assertThat(liveness.olderDuplicate(at(3))).isEmpty();
    }

    @Test
    void retiresCoordinatorAfterTenLeasesWithoutAHeartbeat() {
        announced(OTHER, 4, at(0));
        announced(ME, 1, at(0));
        assertThat(liveness.retireInactiveCommand(at(59.9))).isEmpty();
        assertThat(liveness.retireInactiveCommand(at(60)))
                .contains(new Command.RetireCoordinator(OTHER, 4));
    }

    @Test
    void retiresItselfWithItsLastObservedCount() {
        assertThat(liveness.retireSelfCommand()).isEmpty();
        announced(ME, 7, at(0));
        assertThat(liveness.retireSelfCommand()).contains(new Command.RetireCoordinator(ME, 7));
    }

    @Test
    void announcesEveryThirdLeaseWhileAllHostsRespond() {
        registerWithHostPolls();
        assertThat(liveness.tryAnnounce(at(17.9), false)).isFalse();
        assertThat(liveness.tryAnnounce(at(18), false)).isTrue();
        announced(ME, 2, at(18));
        assertThat(liveness.nanosUntilAnnouncement(at(18))).isEqualTo(at(18));
    }

    @Test
    void repeatsAFailedRareAnnouncementAtTheRegularInterval() {
        registerWithHostPolls();
        assertThat(liveness.tryAnnounce(at(18), false)).isTrue();
        assertThat(liveness.nanosUntilAnnouncement(at(18))).isEqualTo(at(2));
    }

    @Test
    void announcesRegularlyIfAHostIsDownOrRunsAnOlderRelease() {
        registerWithHostPolls();
        liveness.useHostPolls(ME.coordinator()::equals);
        assertThat(liveness.tryAnnounce(at(2), false)).isTrue();
    }

    @Test
    void pollsDoNotCountForADuplicateId() {
        registerWithHostPolls();
        announced(DUPLICATE, 1, at(1));
        assertThat(liveness.tryAnnounce(at(2), false)).isTrue();
        assertThat(others(7)).containsExactly(OTHER);
    }

    @Test
    void pollsCoverOnlyTheTimeBetweenRareAnnouncements() {
        registerWithHostPolls();
        assertThat(others(23.9)).containsExactly(OTHER);
        assertThat(others(24)).isEmpty();
    }

    @Test
    void coordinatorWhosePollsFailStillReceivesMessages() {
        registerWithHostPolls();
        liveness.useHostPolls(ME.coordinator()::equals);
        assertThat(others(6)).isEmpty();
        assertThat(liveness.recipients(at(23.9))).containsExactly("http://c2:1");
        assertThat(liveness.recipients(at(24))).isEmpty();
    }

    private void registerWithHostPolls() {
        liveness.useHostPolls(_ -> true);
        assertThat(liveness.tryAnnounce(at(0), false)).isTrue();
        announced(ME, 1, at(0));
        announced(OTHER, 1, at(0));
    }

    private List<LeaseImage.Holder> others(double seconds) {
        return liveness.others(at(seconds)).stream().map(CoordinatorImage::process).toList();
    }

    private void announced(LeaseImage.Holder process, long times, long now) {
        image =
                image.apply(
                        new MetadataRecord.CoordinatorAnnounced(
                                new CoordinatorImage(
                                        process,
                                        "http://" + process.coordinator() + ":1",
                                        times,
                                        FormatLevel.CURRENT.number())));
        liveness.observe(image, now);
    }

    private void leased(LeaseImage lease, long now) {
        image = image.apply(new MetadataRecord.LeaseChanged(lease));
        liveness.observe(image, now);
    }

    private static long at(double seconds) {
        return (long) (seconds * Duration.ofSeconds(1).toNanos());
    }
}
