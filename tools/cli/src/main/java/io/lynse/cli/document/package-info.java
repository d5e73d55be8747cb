/** Reads a folder of text and Markdown files, and splits them into chunks. */
@NullMarked
package io.lynse.cli.document;

import org.jspecify.annotations.NullMarked;
