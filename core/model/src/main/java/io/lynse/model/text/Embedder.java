package io.lynse.model.text;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;

import java.util.List;

/** Converts texts to vectors with the server's embedding model. It is thread-safe. */
public interface Embedder {

    /** The embedder of a server without an endpoint. Each method throws InvalidArgument. */
    Embedder OFF =
            new Embedder() {
                @Override
                public String model() {
                    throw notConfigured();
                }

                @Override
                public List<float[]> embed(List<String> texts, Purpose purpose, Deadline deadline) {
                    throw notConfigured();
                }
            };

    /** Some models embed a query differently from the documents that it is compared with. */
    enum Purpose {
        QUERY,
        DOCUMENT
    }

    /** Returns the name of the model. */
    String model();

    /**
     * Returns one vector per text, in order. The vectors have unit length, so their inner product
     * is the cosine similarity. They are shared with a cache and must not be modified.
     *
     * @throws LynseException InvalidArgument if a text is blank or too long; Unavailable or
     *     Overloaded if the endpoint fails or does not respond before the deadline
     */
    List<float[]> embed(List<String> texts, Purpose purpose, Deadline deadline);

    /**
     * Embeds texts for a collection. An embedder with a cache uses the dimension to evict wrong
     * vectors.
     *
     * @param dimension the collection's dimension, or 0 if it has none yet
     */
    default List<float[]> embed(
            List<String> texts, Purpose purpose, int dimension, Deadline deadline) {
        return embed(texts, purpose, deadline);
    }

    private static LynseException notConfigured() {
        return new LynseException(
                LynseError.invalid(
                        "embeddings",
                        "this server has no embeddings endpoint. Start it with"
                                + " LYNSE_EMBEDDINGS_URL and LYNSE_EMBEDDINGS_MODEL."));
    }
}
