package io.lynse.shard.grpc.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.HostImage;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;

import org.junit.jupiter.api.Test;

import java.util.Set;

class RecentApplicantsTest {

    private final RecentApplicants applicants = new RecentApplicants();

    @Test
    void anApplicantExpiresUnlessItAppliesAgain() {
        applicants.add(host(1), 0);
        applicants.add(host(2), 0);
        applicants.add(host(1), 1);

        assertThat(applicants.list(RecentApplicants.EXPIRY.toNanos())).containsExactly(host(1));
    }

    @Test
    void theOldestApplicantIsEvictedAtTheLimit() {
        for (int i = 0; i <= RecentApplicants.APPLICANTS_MAX; i++) applicants.add(host(i), 0);

        assertThat(applicants.list(0))
                .hasSize(RecentApplicants.APPLICANTS_MAX)
                .doesNotContain(host(0));
    }

    private static HostImage host(int id) {
        return new HostImage(
                "node",
                new NodeId("id-" + id),
                "grpc://node:9400",
                Set.of(HostRole.META),
                "",
                false);
    }
}
