package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;

import org.jspecify.annotations.Nullable;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A live tail that collects the numbers of {@link NumberedEvents}. */
public final class NumberedTail implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final InputStream body;
    private final List<Long> numbers = Collections.synchronizedList(new ArrayList<>());
    private volatile boolean live;
    private volatile @Nullable String failure;

    /** Opens the tail, and waits until its catch-up has ended. */
    public NumberedTail(NumberedEvents events) throws IOException, InterruptedException {
        URI uri = URI.create(events.api().base() + "/api/v1/tail?q=from+" + events.stream());
        HttpResponse<InputStream> response =
                events.api()
                        .client()
                        .send(
                                HttpRequest.newBuilder(uri).build(),
                                HttpResponse.BodyHandlers.ofInputStream());
        assertThat(response.statusCode()).isEqualTo(200);
        body = response.body();
        Thread.startVirtualThread(this::read);
        await().atMost(TIMEOUT).until(() -> live || failure != null);
        assertThat(failure).isNull();
    }

    private void read() {
        try (var in = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
            String name = "";
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                if (line.startsWith("event: ")) name = line.substring("event: ".length());
                if (line.startsWith("data: ")) accept(name, line.substring("data: ".length()));
            }
            if (failure == null) failure = "the server closed the tail";
        } catch (IOException broken) {
            failure = broken.toString();
        }
    }

    private void accept(String name, String data) {
        switch (name) {
            case "result" -> numbers.add(NumberedEvents.number(Api.JSON.readTree(data)));
            case "catchup_done" -> live = true;
            case "heartbeat" -> {}
            default -> failure = name + ": " + data;
        }
    }

    /** Waits for at least this many events, and returns all their numbers in ascending order. */
    public List<Long> awaitNumbers(long count) {
        await().atMost(TIMEOUT).until(() -> numbers.size() >= count || failure != null);
        assertThat(failure).isNull();
        return List.copyOf(numbers).stream().sorted().toList();
    }

    /** Returns the numbers so far, in the order of their delivery. */
    List<Long> received() {
        return List.copyOf(numbers);
    }

    @Override
    public void close() throws IOException {
        body.close();
    }
}
