package io.lynse.query.execution;

import io.lynse.model.request.Deadline;
import io.lynse.model.text.Embedder;

import java.util.ArrayList;
import java.util.List;

/** Maps texts about disks, texts about users and all other texts to three fixed vectors. */
final class KeywordEmbedder implements Embedder {
    final List<String> documents = new ArrayList<>();
    Runnable beforeCall = () -> {};

    @Override
    public String model() {
        return "keywords";
    }

    @Override
    public synchronized List<float[]> embed(
            List<String> texts, Purpose purpose, Deadline deadline) {
        beforeCall.run();
        if (purpose == Purpose.DOCUMENT) documents.addAll(texts);
        return texts.stream().map(KeywordEmbedder::vector).toList();
    }

    private static float[] vector(String text) {
        if (text.contains("disk") || text.contains("drive")) return new float[] {1, 0};
        return text.contains("user") ? new float[] {0, 1} : new float[] {0.6f, 0.8f};
    }
}
