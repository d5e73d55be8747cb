package io.lynse.coordinator.formation;

import static io.lynse.coordinator.formation.FakeSeed.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.coordinator.config.ConfigException;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.metadata.QuorumHealth;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.HostImage;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

class HostBootstrapTest {

    private static final LynseError DOWN =
            new LynseError.Unavailable("connection refused", Duration.ZERO);
    private static final Deadline PASSED = Deadline.after(Duration.ZERO, () -> 0);

    private final AtomicLong nanos = new AtomicLong();

    @Test
    void aSeedWaitsForTheLastSeed() {
        long startNanos = Duration.ofSeconds(10).toNanos();
        var result =
                resolve(
                        host("a"),
                        (uri, _, _) -> {
                            if (uri.equals("grpc://c:9400") && nanos.get() < startNanos) {
                                throw new LynseException(DOWN);
                            }
                            return seedAt(uri).report();
                        });
        assertThat(nanos.get()).isEqualTo(startNanos);
        assertThat(result.owners()).hasSize(3).isEqualTo(result.cluster().nodes());
    }

    @Test
    void theTimeoutNamesTheUnreachableSeedAndTheCause() {
        assertThatThrownBy(() ->
                        resolve(
                                host("a"),
                                (uri, _, _) -> {
                                    if (uri.equals("grpc://c:9400")) {
                                        throw new LynseException(DOWN);
                                    }
                                    return seedAt(uri).report();
                                }))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("c:9400", "connection refused");
    }

    @Test
    void aNodeAppliesAfterTheDialBackAndThenJoins() {
        var calls = new ArrayList<String>();
        var result =
                resolve(
                        host("d").seeds("a"),
                        (_, applicant, dialBack) -> {
                            calls.add(
                                    dialBack + " " + (applicant == null ? null : applicant.uri()));
                            FakeSeed seed = host("a").in(applicant == null ? "" : "one");
                            return (dialBack == null ? seed : seed.reaching("d")).report();
                        });
        assertThat(calls)
                .containsExactly(
                        "null null", "10.0.0.4:9400 null", "10.0.0.4:9400 grpc://10.0.0.4:9400");
        assertThat(result.self().uri()).isEqualTo("grpc://10.0.0.4:9400");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "d:0", "d:port", "http://d:9400", "d:9400/g00-1", "d e"})
    void rejectsAnInvalidAdvertisedAddress(String address) {
        assertThatThrownBy(() -> host("d").advertising(address).local())
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("cluster.advertise");
    }

    @Test
    void registrationKeepsTheRegisteredAddress() {
        var authority = new ScriptedAuthority(null);
        HostBootstrap.register(host("x").named("a").withDiskOf("a").image(), authority, PASSED);
        assertThat(authority.proposed).containsExactly(new Command.RegisterHost(host("a").image()));
    }

    @Test
    void aForgottenNodeDoesNotRegisterAsDraining() {
        var authority = new ScriptedAuthority(null);
        authority.draining = true;
        HostBootstrap.register(host("a").image(), authority, PASSED);
        assertThat(authority.proposed).containsExactly(new Command.RegisterHost(host("a").image()));
    }

    @Test
    void aDrainingNodeRestartsWithoutAQuorum() {
        var authority = new ScriptedAuthority(DOWN);
        authority.draining = true;
        HostBootstrap.register(host("a").image(), authority, PASSED);
        assertThat(authority.proposed).hasSize(1);
    }

    @Test
    void onlyAnUnregisteredNodeNeedsAQuorum() {
        var authority = new ScriptedAuthority(DOWN);
        HostBootstrap.register(host("a").image(), authority, PASSED);
        assertThatThrownBy(() -> HostBootstrap.register(host("d").image(), authority, PASSED))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("'d'");
    }

    @Test
    void aRejectedRegistrationIsNotRetried() {
        var authority = new ScriptedAuthority(new LynseError.Conflict("the name is in use"));
        HostImage self = host("d").image();
        assertThatThrownBy(() ->
                        HostBootstrap.register(
                                self, authority, Deadline.after(Duration.ofMinutes(1))))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("the name is in use");
        assertThat(authority.proposed).hasSize(1);
    }

    private HostBootstrap.Result resolve(FakeSeed self, HostBootstrap.SeedDialer dialer) {
        return HostBootstrap.resolve(
                self.local(),
                null,
                dialer,
                time -> nanos.addAndGet(time.toNanos()),
                Deadline.after(Duration.ofSeconds(20), nanos::get));
    }

    private static FakeSeed seedAt(String uri) {
        return host(uri.substring("grpc://".length(), uri.lastIndexOf(':')));
    }

    /** Has an image with the host "a", records proposals, and fails them with a given error. */
    private static final class ScriptedAuthority implements MetadataAuthority {
        final List<Command> proposed = new ArrayList<>();
        boolean draining;
        private final @Nullable LynseError error;

        ScriptedAuthority(@Nullable LynseError error) {
            this.error = error;
        }

        @Override
        public ClusterImage image() {
            return ClusterImage.initial(
                    "one",
                    64,
                    1,
                    1,
                    List.of("a:9400"),
                    List.of(host("a").image().withDraining(draining)));
        }

        @Override
        public Accepted propose(Command command, Deadline deadline) {
            proposed.add(command);
            if (error != null) throw new LynseException(error);
            return new Accepted(List.of(), image());
        }

        @Override
        public ClusterImage awaitNewer(ClusterImage known, Deadline deadline) {
            return image();
        }

        @Override
        public ClusterImage awaitChange(ClusterImage known, Deadline deadline) {
            return image();
        }

        @Override
        public ClusterImage confirmedImage(Deadline deadline) {
            return image();
        }

        @Override
        public List<String> owners() {
            return List.of();
        }

        @Override
        public QuorumHealth quorumHealth() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }
}
