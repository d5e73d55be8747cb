package io.lynse.cli.document;

/**
 * A passage of a document.
 *
 * @param heading the enclosing headings, such as "Install > Linux", or an empty string
 * @param text the heading and the passage, so that both are embedded
 */
public record Chunk(String heading, String text) {}
