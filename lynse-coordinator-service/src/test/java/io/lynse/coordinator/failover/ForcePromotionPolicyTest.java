package io.lynse.coordinator.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.NodeId;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;
import java.util.Map;

class ForcePromotionPolicyTest {

    static final MemberImage A = new MemberImage("http://a:1", new NodeId("node-a"));
    static final MemberImage B = new MemberImage("http://b:1", new NodeId("node-b"));

    static final List<Arguments> CASES =
            List.of(
                    arguments(
                            "an intact member may be promoted",
                            Map.of(A, DataIntegrity.INTACT, B, DataIntegrity.INTACT),
                            ""),
                    arguments(
                            "a corrupt member may be promoted if it is the only one",
                            Map.of(A, DataIntegrity.CORRUPT),
                            ""),
                    arguments(
                            "a corrupt member may be promoted if all are corrupt",
                            Map.of(A, DataIntegrity.CORRUPT, B, DataIntegrity.CORRUPT),
                            ""),
                    arguments(
                            "a corrupt member is rejected if another is intact",
                            Map.of(A, DataIntegrity.CORRUPT, B, DataIntegrity.INTACT),
                            "the data of http://b:1 (node node-b) is intact; promote that member,"
                                    + " or stop it first if it is too far behind"),
                    arguments(
                            "a member with a corrupt log is rejected",
                            Map.of(A, DataIntegrity.LOST),
                            "the member cannot serve any data"),
                    arguments(
                            "a member with a failed fsync is rejected",
                            Map.of(A, DataIntegrity.UNCERTAIN),
                            "the member cannot serve any data"));

    @ParameterizedTest(name = "{0}")
    @FieldSource("CASES")
    void chooses(
            String name, Map<MemberImage, DataIntegrity> integrityByMember, String expectedReason) {
        assertThat(ForcePromotionPolicy.rejectionReason(A, integrityByMember).orElse(""))
                .as(name)
                .isEqualTo(expectedReason);
    }
}
