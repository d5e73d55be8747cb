package io.lynse.shard.replica;

import io.lynse.shard.replication.Answer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The requests to which the protocol has not replied yet. Confined to the driver thread. */
final class Requests {

    /**
     * The callbacks of a request.
     *
     * @param lost called with the reason if there will be no reply
     */
    private record Waiting(Consumer<Answer> answer, Consumer<String> lost) {}

    private final Map<Long, Waiting> waiting = new HashMap<>();
    private long last;

    /** Registers a request and returns the id that its reply will carry. */
    long add(Consumer<Answer> answer, Consumer<String> lost) {
        waiting.put(++last, new Waiting(answer, lost));
        return last;
    }

    void answer(long request, Answer answer) {
        Waiting who = waiting.remove(request);
        if (who != null) who.answer.accept(answer);
    }

    void giveUp(String reason) {
        List<Waiting> all = List.copyOf(waiting.values());
        waiting.clear();
        all.forEach(who -> who.lost.accept(reason));
    }
}
