package io.lynse.node.app;

/**
 * Starts several servers in one JVM for {@code bin/lynse prepare}. One AOT cache then covers a
 * single node, a primary and a replica.
 */
public final class TrainingServers {

    private TrainingServers() {}

    /**
     * Starts the servers one after another.
     *
     * @param args the configuration file of each server
     */
    public static void main(String[] args) {
        for (String config : args) ServerMain.main(new String[] {"--config", config});
    }
}
