package io.lynse.cli.client;

/** Identifies the collection that a call addresses. */
public record Target(String database, String collection) {}
