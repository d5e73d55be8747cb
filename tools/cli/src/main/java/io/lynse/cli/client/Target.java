package io.lynse.cli.client;

/** Identifies the collection that a call addresses. */
public record Target(String database, String collection) {

    /** The collection of a folder import or a question that names none. */
    public static final Target DOCUMENTS = new Target("default", "documents");
}
