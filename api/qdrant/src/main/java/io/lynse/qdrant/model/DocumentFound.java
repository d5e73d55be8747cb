package io.lynse.qdrant.model;

/**
 * Stops the planning of a request that contains a {@code Document}, before anything is written. The
 * dispatcher then embeds the documents and runs the request again. Requests with only vectors thus
 * need no search for documents.
 */
public final class DocumentFound extends RuntimeException {

    public DocumentFound() {
        super("the request has a document that is not embedded", null, false, false);
    }
}
