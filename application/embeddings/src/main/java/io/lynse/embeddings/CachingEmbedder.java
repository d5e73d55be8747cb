package io.lynse.embeddings;

import io.lynse.config.settings.EmbeddingSettings;
import io.lynse.error.LynseException;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryUse;
import io.lynse.model.request.Deadline;
import io.lynse.model.text.Embedder;
import io.lynse.model.text.Embedder.Purpose;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

import java.util.HashMap;
import java.util.List;
import java.util.Objects;

/**
 * Sends the distinct texts that are not cached to the endpoint. A request sends one batch at a
 * time, so a large write does not keep searches waiting.
 */
public final class CachingEmbedder implements Embedder, AutoCloseable {

    private final EmbeddingSettings settings;
    private final Endpoint endpoint;
    private final VectorCache cache =
            new VectorCache(MemoryPlan.ofThisProcess().bytesMax(MemoryUse.EMBEDDING_CACHE));
    private final Counter cachedTexts;
    private final Counter sentTexts;
    private final Counter failures;

    public CachingEmbedder(EmbeddingSettings settings, MeterRegistry registry) {
        this.settings = settings;
        this.endpoint = new Endpoint(settings, registry);
        this.cachedTexts = registry.counter("lynse.embeddings.texts", "source", "cache");
        this.sentTexts = registry.counter("lynse.embeddings.texts", "source", "endpoint");
        this.failures = registry.counter("lynse.embeddings.failures");
    }

    @Override
    public String model() {
        return Objects.requireNonNull(settings.model());
    }

    @Override
    public List<float[]> embed(List<String> texts, Purpose purpose, Deadline deadline) {
        return embed(texts, purpose, 0, deadline);
    }

    @Override
    public List<float[]> embed(
            List<String> texts, Purpose purpose, int dimension, Deadline deadline) {
        texts.forEach(text -> TextVectors.checkedText("text", text));
        String prefix =
                purpose == Purpose.QUERY ? settings.queryPrefix() : settings.documentPrefix();
        List<String> inputs =
                prefix == null ? texts : texts.stream().map(text -> prefix + " " + text).toList();
        try {
            List<float[]> vectors = load(inputs, deadline);
            for (float[] vector : vectors) {
                int expected = dimension == 0 ? vectors.getFirst().length : dimension;
                if (vector.length == expected) continue;
                // A retry must succeed once the endpoint is repaired.
                inputs.forEach(cache::remove);
                throw Endpoint.failure(
                        "returned a vector of dimension %d instead of %d. Check the model and the collection's dimension."
                                .formatted(vector.length, expected));
            }
            return vectors;
        } catch (LynseException failed) {
            failures.increment();
            throw failed;
        }
    }

    private List<float[]> load(List<String> inputs, Deadline deadline) {
        var found = new HashMap<String, float[]>();
        for (String input : inputs) found.computeIfAbsent(input, cache::get);
        cachedTexts.increment(found.size());
        List<String> missing =
                inputs.stream().filter(input -> !found.containsKey(input)).distinct().toList();
        int batchSize = settings.batchSize();
        int from = 0;
        while (from < missing.size()) {
            List<String> batch = missing.subList(from, Math.min(missing.size(), from + batchSize));
            List<float[]> vectors;
            try {
                vectors = endpoint.embed(batch, deadline);
            } catch (Endpoint.RefusedBatchException refused) {
                // Either the batch is too large as a whole, or halving it finds the bad text.
                batchSize = batch.size() / 2;
                if (batchSize > 0) continue;
                throw new RefusedTextException(inputs.indexOf(batch.getFirst()), refused.status)
                        .toError("text");
            }
            from += batch.size();
            sentTexts.increment(batch.size());
            for (int i = 0; i < batch.size(); i++) {
                found.put(batch.get(i), vectors.get(i));
                cache.put(batch.get(i), vectors.get(i));
            }
        }
        return inputs.stream().map(input -> Objects.requireNonNull(found.get(input))).toList();
    }

    @Override
    public void close() {
        endpoint.close();
    }
}
