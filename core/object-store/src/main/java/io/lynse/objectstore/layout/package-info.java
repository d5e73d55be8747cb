/** The keys of a bucket, the formats of its manifests, images and backups, and their reader. */
@NullMarked
package io.lynse.objectstore.layout;

import org.jspecify.annotations.NullMarked;
