package io.lynse.shippers.syslog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.http.ingest.ListenerBackend;
import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

class SyslogListenersIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(LOOPBACK, 0);
    private static final int QUEUE_BYTES = 200_000;

    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final ListenerBackend backend = new ListenerBackend();
    private final MemoryAccount memory = MemoryPool.ofThisProcess().open(MemoryUse.SYSLOG);
    private final ListenerResources resources =
            new ListenerResources(
                    new MessageQueue(QUEUE_BYTES, memory),
                    new SocketThreads(),
                    new SocketThreads(),
                    new Incidents(registry),
                    new Semaphore(1),
                    new Semaphore(1),
                    50_000,
                    memory);
    private volatile Optional<String> restore = Optional.empty();
    private final SyslogWriter writer =
            new SyslogWriter(
                    resources.queue(),
                    () -> backend.beginBatch(registry),
                    List.of(() -> restore),
                    "main",
                    resources.incidents());

    @BeforeEach
    void start() {
        writer.start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        restore = Optional.empty();
        backend.losesResponses = false;
        resources.stopListeners(TIMEOUT);
        writer.stop(TIMEOUT);
    }

    @Test
    void anOutageBlocksTheSenderAndEachMessageIsStoredOnce() throws Exception {
        backend.losesResponses = true;
        List<String> lines =
                IntStream.range(0, 2000)
                        .mapToObj(n ->
                                "<13>web%d shop[1]: %d %s".formatted(n % 2, n, "x".repeat(1000)))
                        .toList();
        try (var socket = new Socket(LOOPBACK, TcpListener.open(ANY_PORT, null, resources))) {
            var sending =
                    new FutureTask<>(() -> {
                        send(socket, String.join("\n", lines) + "\n");
                        return true;
                    });
            Thread.startVirtualThread(sending);
            await(() -> count("lynse.syslog.retries") >= 2);
            assertThat(resources.queue().size()).isLessThan(QUEUE_BYTES / 1000);
            backend.losesResponses = false;
            sending.get();
            await(() -> backend.events().size() >= lines.size());
        }
        stop();
        for (String host : List.of("web0", "web1")) {
            assertThat(backend.events())
                    .filteredOn(event -> host.equals(event.get("host")))
                    .extracting(event -> event.get("_raw"))
                    .isEqualTo(lines.stream().filter(line -> line.contains(host)).toList());
        }
        assertThat(count("lynse.logs.ingest.events")).isEqualTo(lines.size());
    }

    @Test
    void aRelayCanMixMessagesWithAndWithoutAPriority() throws Exception {
        String header = "Mar  4 09:15:02 plug-%d meter: on\n";
        try (var socket = new Socket(LOOPBACK, TcpListener.open(ANY_PORT, null, resources))) {
            send(
                    socket,
                    "<13>"
                            + header.formatted(1)
                            + header.formatted(2)
                            + "<13>"
                            + header.formatted(3));
            await(() -> backend.events().size() >= 3);
        }
        assertThat(backend.events())
                .extracting(event -> event.get("host"))
                .containsExactlyInAnyOrder("plug-1", "plug-2", "plug-3");
    }

    @Test
    void limitsSpareOtherMessagesAndAStopStoresThem() throws Exception {
        int port = TcpListener.open(ANY_PORT, null, resources);
        try (var socket = new Socket(LOOPBACK, port)) {
            send(socket, "<13>first\n" + ("<13>" + "x".repeat(60_000) + "\n").repeat(2));
            await(() -> backend.events().size() == 3);
            assertThatThrownBy(
                            () -> {
                                try (var excess = new Socket(LOOPBACK, port)) {
                                    excess.setSoTimeout((int) TIMEOUT.toMillis());
                                    excess.getInputStream().read();
                                }
                            })
                    .isInstanceOf(SocketException.class);
            send(socket, "<13>unterminated");
            stop();
        }
        assertThat(backend.events())
                .extracting(event -> event.containsKey("truncated"))
                .containsExactly(false, true, true, false);
        assertThat(backend.events().getLast()).containsEntry("message", "unterminated");
        assertThat(resources.largeBuffers().availablePermits()).isOne();
        assertThat(resources.connections().availablePermits()).isOne();
    }

    @Test
    void datagramsWaitForARestoreAndTheExcessIsCounted() throws Exception {
        restore = Optional.of("restoring");
        byte[] bytes = ("<13>" + "x".repeat(45_000)).getBytes(StandardCharsets.UTF_8);
        var packet =
                new DatagramPacket(
                        bytes, bytes.length, LOOPBACK, UdpListener.open(ANY_PORT, resources));
        try (var socket = new DatagramSocket(ANY_PORT)) {
            socket.send(packet);
            await(() -> count("lynse.syslog.retries") > 0);
            for (int i = 2; i <= 8; i++) {
                int sent = i;
                socket.send(packet);
                await(() ->
                        writer.pendingMessages() + count("lynse.syslog.dropped.messages") == sent);
            }
        }
        assertThat(backend.events()).isEmpty();
        stop();
        assertThat(backend.events()).hasSize(5);
        assertThat(count("lynse.syslog.dropped.messages")).isEqualTo(3);
    }

    @Test
    void messagesThatExpandAreStoredInSmallerBatches() throws Exception {
        String members =
                IntStream.range(0, 1000)
                        .mapToObj("\"%d\":1"::formatted)
                        .collect(Collectors.joining(","));
        var queue = new MessageQueue(4 << 20, memory);
        for (int n = 0; n < 100; n++) {
            byte[] message =
                    "<13>web shop[1]: {\"%s%d\":{%s}}"
                            .formatted("p".repeat(240), n, members)
                            .getBytes(StandardCharsets.UTF_8);
            queue.put(new Frame(message, false), "127.0.0.1");
        }
        assertThat(memory.usedBytes()).isBetween(800_000L, 1_000_000L);
        var draining =
                new SyslogWriter(
                        queue,
                        () -> backend.beginBatch(registry),
                        List.of(),
                        "main",
                        resources.incidents());

        draining.start();
        draining.stop(TIMEOUT);

        assertThat(backend.events()).hasSize(100);
        assertThat(backend.batchBytesMax).isLessThan(5 << 20);
        assertThat(memory.usedBytes()).isZero();
        assertThat(draining.pendingMessages()).isZero();
    }

    private long count(String name) {
        return (long) registry.get(name).counters().stream().mapToDouble(Counter::count).sum();
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).until(condition);
    }
}
