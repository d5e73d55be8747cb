package io.lynse.tests.linearizability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.netty.NettyChannelBuilder;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.metadata.OwnerDiscovery;
import io.lynse.coordinator.metadata.RaftMetadataAuthority;
import io.lynse.coordinator.metadata.StateFile;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.error.LynseException;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.tests.linearizability.Checker.Verdict;
import io.lynse.tests.linearizability.HistoryOperation.Outcome;
import io.lynse.wire.v1.ReadImageReply;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The run of one seed: three owners, a schedule of faults, and clients that go through two
 * coordinators or directly to any owner.
 */
final class LinearizabilityTrial implements AutoCloseable {

    /**
     * The result of a run.
     *
     * @param faults the fault history
     * @param notExecuted the calls that were reported as not executed
     */
    record Result(
            CallHistory history, int faultCount, List<String> faults, List<String> notExecuted) {

        List<String> lines() {
            return Stream.of(
                            faults.stream(),
                            history.operations().stream()
                                    .sorted(Comparator.comparingLong(HistoryOperation::invoked))
                                    .map(HistoryOperation::toString),
                            notExecuted.stream().map(each -> "not executed: " + each))
                    .flatMap(lines -> lines)
                    .toList();
        }

        String summary() {
            var operations = history.operations();
            long reads =
                    operations.stream()
                            .filter(operation -> operation.call() instanceof Call.Read)
                            .count();
            long unknown =
                    operations.stream()
                            .filter(operation -> operation.outcome() instanceof Outcome.Unknown)
                            .count();
            long rejected =
                    operations.stream()
                            .filter(operation ->
                                    operation.outcome()
                                            instanceof
                                            Outcome.Completed<CallResult>(CallResult.Rejected _, _))
                            .count();
            return "%d calls (%d reads, %d rejected, %d unknown); %d more not executed; %d faults"
                    .formatted(
                            operations.size(),
                            reads,
                            rejected,
                            unknown,
                            notExecuted.size(),
                            faultCount);
        }

        /**
         * Writes the history into the directory and checks it. Returns the failure, if there is
         * one.
         */
        Optional<String> check(Path directory) throws IOException {
            Files.write(directory.resolve("history.txt"), lines());
            return switch (history.check()) {
                case Verdict.Linearizable _ ->
                        history.tornReads().map(reads -> "torn reads: " + reads);
                case Verdict.Undecided(int configurations) ->
                        Optional.of("undecided after " + configurations + " configurations");
                case Verdict.Violation<Call, CallResult>(var longest, var stuck) -> {
                    Path file = directory.resolve("violation.txt");
                    Files.write(
                            file,
                            Stream.concat(longest.stream(), Stream.of("cannot follow:", stuck))
                                    .map(Object::toString)
                                    .toList());
                    yield Optional.of("the history is not linearizable; see " + file);
                }
            };
        }
    }

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int COORDINATORS = 2;
    private static final int CLIENTS_EACH = 2;
    private static final int COUNTERS = 3;

    private static final int COMPLETED_CALLS_MIN = 200;

    private final Random random;
    private final Path directory;
    private final ProxyNetwork network;
    private final OwnerProcesses owners;
    private final List<NodeAddress> addresses;
    private final List<ShardClients> clients = new ArrayList<>();
    private final List<RaftMetadataAuthority> coordinators = new ArrayList<>();

    private LinearizabilityTrial(long seed, Path directory) throws IOException {
        this.random = new Random(seed);
        this.directory = directory;
        this.network = new ProxyNetwork(OwnerProcesses.COUNT, COORDINATORS + 1);
        this.owners = new OwnerProcesses(directory, network);
        this.addresses =
                IntStream.range(0, OwnerProcesses.COUNT)
                        .mapToObj(owner ->
                                new NodeAddress(ProxyNetwork.name(owner), network.httpPort(owner)))
                        .toList();
    }

    /**
     * Runs one seed.
     *
     * @param faultsOfEachKind the number of kills, of pauses and of partitions
     * @param directory the directory for the owners' data and logs
     */
    static Result run(long seed, int faultsOfEachKind, Path directory)
            throws IOException, InterruptedException {
        try (var trial = new LinearizabilityTrial(seed, directory)) {
            return trial.run(faultsOfEachKind);
        }
    }

    private Result run(int faultsOfEachKind) throws IOException, InterruptedException {
        owners.start();
        for (int i = 0; i < COORDINATORS; i++) coordinators.add(coordinator(i));
        declareCounters(coordinators.getFirst());
        MetadataState initial =
                MetadataState.of(
                        withRetry(() ->
                                coordinators.getFirst().confirmedImage(Deadline.after(TIMEOUT))));
        List<RecordingClient> all = clients(initial);
        List<OwnerFault> plan;
        List<String> faults;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> running = new ArrayList<>();
            for (RecordingClient client : all) running.add(threads.submit(client));
            var injector =
                    new OwnerFaultInjector(
                            network,
                            owners,
                            () -> completedCalls(all),
                            new Random(random.nextLong()));
            plan = OwnerFault.plan(random, OwnerProcesses.COUNT, faultsOfEachKind);
            try {
                faults = injector.injectAll(plan);
                await().atMost(TIMEOUT).until(() -> completedCalls(all) >= COMPLETED_CALLS_MIN);
            } finally {
                // Closing the executor waits for the clients.
                all.forEach(RecordingClient::stop);
            }
            for (Future<?> each : running) each.get();
        } catch (ExecutionException failed) {
            throw new IllegalStateException("a client got an unexpected error", failed);
        }
        for (RecordingClient client : all) {
            await().atMost(TIMEOUT).ignoreExceptions().until(client::finalRead);
        }
        awaitSameImages();
        var operations = new ArrayList<HistoryOperation<Call, CallResult>>();
        all.forEach(client -> operations.addAll(client.operations()));
        return new Result(
                new CallHistory(initial, operations),
                plan.size(),
                faults,
                all.stream().flatMap(client -> client.notExecuted().stream()).toList());
    }

    private static long completedCalls(List<RecordingClient> clients) {
        return clients.stream().mapToLong(RecordingClient::completedCount).sum();
    }

    private RaftMetadataAuthority coordinator(int number) {
        var found =
                new OwnerDiscovery(
                        config(),
                        addresses,
                        proposer(),
                        node -> shardClientsOf(number).at(node.uri()).owner());
        return found.connect(
                StateFile.open(directory.resolve("coordinator-" + number + ".json")),
                Deadline.after(TIMEOUT));
    }

    /** Returns clients that use the links of one caller that is not an owner. */
    private ShardClients shardClientsOf(int number) {
        while (clients.size() <= number) {
            int caller = OwnerProcesses.COUNT + clients.size();
            clients.add(
                    ShardClients.overChannels(node -> {
                        var proxyAddress =
                                network.proxyAddress(caller, ProxyNetwork.owner(node.host()));
                        return NettyChannelBuilder.forAddress(proxyAddress).usePlaintext().build();
                    }));
        }
        return clients.get(number);
    }

    private ClusterConfig config() {
        var groups = new ArrayList<ClusterConfig.Group>();
        for (NodeAddress address : addresses) {
            groups.add(new ClusterConfig.Group("sg" + groups.size(), address, 1, List.of()));
        }
        return new ClusterConfig(
                8,
                Durability.DEFAULT,
                groups,
                List.of(),
                List.of(),
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null);
    }

    private byte[] proposer() {
        var proposer = new byte[16];
        random.nextBytes(proposer);
        return proposer;
    }

    private static void declareCounters(RaftMetadataAuthority coordinator) {
        var commands = new ArrayList<Command>();
        commands.add(new Command.CreateDatabase(MetadataState.COUNTERS_DATABASE));
        for (int i = 0; i < COUNTERS; i++) {
            var name = new CollectionName(MetadataState.COUNTERS_DATABASE, "c" + i);
            commands.add(
                    new Command.DeclareCollection(
                            name, new CollectionSpec(0, ElementType.FLOAT32, null), null));
        }
        for (Command command : commands)
            withRetry(() -> coordinator.propose(command, Deadline.after(TIMEOUT)));
    }

    /** Retries an idempotent call, because a slow machine can cause an election at any time. */
    private static <T> T withRetry(Callable<T> call) {
        return await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreException(LynseException.class)
                .until(call, _ -> true);
    }

    private List<RecordingClient> clients(MetadataState initial) {
        var endpoints = new ArrayList<MetadataEndpoint>();
        for (int i = 0; i < CLIENTS_EACH; i++) {
            for (RaftMetadataAuthority coordinator : coordinators) {
                endpoints.add(MetadataEndpoint.coordinator(coordinator));
            }
            ShardClients directClients = shardClientsOf(COORDINATORS);
            endpoints.add(
                    MetadataEndpoint.anyOwner(
                            addresses.stream()
                                    .map(node -> directClients.at(node.uri()).owner())
                                    .toList(),
                            proposer(),
                            new Random(random.nextLong())));
        }
        return IntStream.range(0, endpoints.size())
                .mapToObj(i ->
                        new RecordingClient(
                                i, initial, endpoints.get(i), new Random(random.nextLong())))
                .toList();
    }

    /** Waits until all owners have caught up, and checks that their images are equal. */
    private void awaitSameImages() {
        List<ReadImageReply> images =
                await().atMost(TIMEOUT)
                        .ignoreExceptions()
                        .until(
                                owners::images,
                                all ->
                                        all.stream()
                                                        .map(ReadImageReply::getPosition)
                                                        .distinct()
                                                        .count()
                                                == 1);
        assertThat(images.stream().map(image -> image.toBuilder().clearEntryId().build()))
                .as("images at the same log position")
                .containsOnly(images.getFirst().toBuilder().clearEntryId().build());
        // An owner whose image comes from a snapshot reports the entry id 0, which means unknown.
        assertThat(images.stream().map(ReadImageReply::getEntryId).filter(id -> id != 0).distinct())
                .as("distinct entries at the same log position")
                .hasSizeLessThan(2);
    }

    @Override
    public void close() {
        owners.close();
        coordinators.forEach(RaftMetadataAuthority::close);
        clients.forEach(ShardClients::close);
        network.close();
    }
}
