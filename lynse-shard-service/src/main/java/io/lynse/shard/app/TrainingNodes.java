package io.lynse.shard.app;

/**
 * Starts several shard nodes in one JVM for {@code bin/lynse prepare}. One AOT cache then covers a
 * standalone node, a primary and a replica.
 */
public final class TrainingNodes {

    private TrainingNodes() {}

    /**
     * Starts the nodes, with their data in the working directory.
     *
     * @param args the HTTP port of each node
     */
    public static void main(String[] args) {
        for (String port : args) {
            ShardMain.main(
                    new String[] {"--host=127.0.0.1", "--port=" + port, "--data-dir=data-" + port});
        }
    }
}
