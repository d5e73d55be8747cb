/** The settings, as one record for each subject. */
@NullMarked
package io.lynse.config.settings;

import org.jspecify.annotations.NullMarked;
