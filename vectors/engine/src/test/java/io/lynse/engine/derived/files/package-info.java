@NullMarked
package io.lynse.engine.derived.files;

import org.jspecify.annotations.NullMarked;
