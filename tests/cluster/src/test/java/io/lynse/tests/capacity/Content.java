package io.lynse.tests.capacity;

import java.util.Random;

/** One kind of content of a cluster, and the model of that content. */
interface Content {

    /** Creates the content. If its size is a limit, also checks that further growth is refused. */
    void fill();

    /** Reads all content, and fails if it differs from the model. No write may be running. */
    void verify();

    /** Content that grows while the nodes fail. */
    interface Growing extends Content {

        /** Sends one small write until it is acknowledged, and adds it to the model. */
        void write(Random random);
    }
}
