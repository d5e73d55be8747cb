package io.lynse.coordinator.shardclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeAddressTest {

    @ParameterizedTest
    @CsvSource({
        "http://a:7638, a:17638, http://a:7638, http://b:7639",
        "https://a:7638, a:17638, https://a:7638, https://b:7639",
        "grpc://a:9400, a:9400, grpc://a:9400, grpc://b:17639",
        "grpcs://a:9400/g03-17, a:9400, grpcs://a:9400, grpcs://b:17639",
        "grpc://[::1]:9400/g00-1, [::1]:9400, grpc://[::1]:9400, grpc://b:17639"
    })
    void derivesGrpcAddressProcessAndPeer(String uri, String grpc, String process, String peer) {
        NodeAddress address = NodeAddress.parse(uri);

        assertThat(address.uri()).isEqualTo(uri);
        assertThat(address.grpcAddress()).isEqualTo(grpc);
        assertThat(address.process().uri()).isEqualTo(process);
        assertThat(address.peerAt("b:17639").uri()).isEqualTo(peer);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "grpc://a",
                "grpc://a:0",
                "grpc://:9400",
                "grpc://a:9400/g00-1/x",
                "tcp://a:9400"
            })
    void rejectsMalformedAddress(String uri) {
        assertThatIllegalArgumentException().isThrownBy(() -> NodeAddress.parse(uri));
    }

    @ParameterizedTest
    @ValueSource(strings = {"grpc://a:9400", "grpcs://a:9400/g00-1"})
    void hostedAddressIsNotAShardNodeAddress(String uri) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NodeAddress.parseHttp(uri))
                .withMessageContaining(NodeAddress.EXPECTED);
    }
}
