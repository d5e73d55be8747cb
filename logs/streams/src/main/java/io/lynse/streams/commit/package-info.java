/** The directory of the log streams: manifests, commits, and the lifetime of each file. */
@NullMarked
package io.lynse.streams.commit;

import org.jspecify.annotations.NullMarked;
