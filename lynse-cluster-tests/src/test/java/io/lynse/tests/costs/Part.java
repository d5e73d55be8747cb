package io.lynse.tests.costs;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** What is measured on clusters of its own, one after the other. */
@FunctionalInterface
interface Part {

    /** @param folder where its clusters may lie, each in one below */
    List<Measurement> measure(Path folder) throws IOException, InterruptedException;
}
