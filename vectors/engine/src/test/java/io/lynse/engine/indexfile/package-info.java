@NullMarked
package io.lynse.engine.indexfile;

import org.jspecify.annotations.NullMarked;
