package io.lynse.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;
import io.lynse.model.cluster.Epoch;
import io.lynse.wire.GrpcWeb.Frame;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;

class GrpcWebTest {

    private static final int MAX = 8;

    @Test
    void readsMessagesInWriteOrder() throws IOException {
        var body = new ByteArrayOutputStream();
        Frame.message(new byte[] {1, 2}).write(body);
        Frame.message(new byte[0]).write(body);
        assertThat(HexFormat.of().formatHex(body.toByteArray()))
                .isEqualTo("0000000002" + "0102" + "0000000000");
        InputStream in = new ByteArrayInputStream(body.toByteArray());
        assertThat(read(in).bytes()).containsExactly(1, 2);
        assertThat(read(in).bytes()).isEmpty();
        assertThat(Frame.read(in, MAX)).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0000000002" + "01",
                "00000000",
                "0000000009" + "010203040506070809",
                "00ffffffff",
                "07" + "00000000"
            })
    void rejectsMalformedFrame(String hex) {
        assertThatThrownBy(() -> read(new ByteArrayInputStream(HexFormat.of().parseHex(hex))))
                .isInstanceOf(IOException.class);
    }

    static final List<LynseError> ERRORS =
            List.of(
                    LynseError.invalid("ids", "100 % über + 1\nsecond line"),
                    new LynseError.StaleEpoch(new Epoch(3), new Epoch(4)),
                    new LynseError.Overloaded("no room", Duration.ofMillis(200)));

    @ParameterizedTest
    @FieldSource("ERRORS")
    void roundTripsError(LynseError error) throws IOException {
        StatusRuntimeException sent = GrpcErrors.toGrpc(error);
        StatusException received = Frame.end(sent.getStatus(), sent.getTrailers()).parseStatus();
        assertThat(GrpcErrors.fromGrpc(received)).contains(error);
        assertThat(received.getStatus().getCode()).isEqualTo(sent.getStatus().getCode());
        assertThat(received.getStatus().getDescription()).isEqualTo(error.message());
    }

    @Test
    void trailersAreHumanReadable() {
        Frame end =
                Frame.end(
                        Status.INVALID_ARGUMENT.withDescription("fence: it names no group"), null);
        assertThat(new String(end.bytes(), StandardCharsets.US_ASCII))
                .isEqualTo("grpc-status:3\r\ngrpc-message:fence: it names no group\r\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "grpc-status:x",
                "grpc-message:without a status",
                "no trailer",
                "grpc-status:0\r\nlynse-error-bin:***"
            })
    void rejectsMalformedTrailers(String text) {
        assertThatThrownBy(() ->
                        new Frame(true, text.getBytes(StandardCharsets.US_ASCII)).parseStatus())
                .isInstanceOf(IOException.class);
    }

    @Test
    void roundTripsTimeout() {
        assertThat(GrpcWeb.timeout(GrpcWeb.timeout(Duration.ofMillis(1500))))
                .isEqualTo(Duration.ofMillis(1500));
        assertThat(GrpcWeb.timeout(Duration.ofNanos(1))).isEqualTo("1m");
        assertThat(GrpcWeb.timeout(Duration.ofDays(999))).isEqualTo("99999999m");
        assertThat(GrpcWeb.timeout("3S")).isEqualTo(Duration.ofSeconds(3));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5", "m", "-5m", "123456789m", "5 m", "5x"})
    void rejectsMalformedTimeout(String header) {
        assertThatThrownBy(() -> GrpcWeb.timeout(header))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static Frame read(InputStream in) throws IOException {
        return Objects.requireNonNull(Frame.read(in, MAX));
    }
}
