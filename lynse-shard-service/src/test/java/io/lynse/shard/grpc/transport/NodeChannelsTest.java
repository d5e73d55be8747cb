package io.lynse.shard.grpc.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.lynse.tls.Tls;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeChannelsTest {

    @ParameterizedTest
    @CsvSource({
        "http://a.b:7638, a.b:17638",
        "http://10.0.0.1:7638, 10.0.0.1:17638",
        "http://[fd00::1]:7638, [fd00::1]:17638"
    })
    void opensChannelForEverySupportedAddressForm(String uri, String expectedAuthority) {
        String address = NodeChannels.address(uri);
        assertThat(address).isEqualTo(expectedAuthority);
        ManagedChannel channel = NodeChannels.factory(null, Tls.NONE).apply(address);
        channel.shutdownNow();
        assertThat(channel.authority()).isEqualTo(expectedAuthority);
    }
}
