/**
 * Snapshots, restores, exports and imports of collections and databases. They page through the
 * backend interfaces, so the files do not depend on the layout that wrote them.
 */
@NullMarked
package io.lynse.snapshots;

import org.jspecify.annotations.NullMarked;
