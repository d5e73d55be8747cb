/** The YAML file of {@code lynse server}. */
@NullMarked
package io.lynse.config.yaml;

import org.jspecify.annotations.NullMarked;
