/** Reshards collections on real processes: under load, with kills, and between backups. */
@NullMarked
package io.lynse.tests.growth;

import org.jspecify.annotations.NullMarked;
