/** Reads and validates the YAML configuration of {@code lynse server}. */
@NullMarked
package io.lynse.node.config;

import org.jspecify.annotations.NullMarked;
