package io.lynse.node.app;

import io.lynse.coordinator.app.CoordinatorStartupFailure;
import io.lynse.coordinator.config.MetadataRollbackException;
import io.lynse.coordinator.formation.SecondClusterMonitor;
import io.lynse.shard.host.HostDirectory;
import io.lynse.shard.host.ReplicaHost;

import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * Runs a {@link ClusterNode}, and restarts it in this process after it has left an empty second
 * cluster.
 */
final class ClusterNodeRunner {

    private final ClusterNodeSettings settings;
    private final Supplier<SpringApplication> applications;

    ClusterNodeRunner(ClusterNodeSettings settings, Supplier<SpringApplication> applications) {
        this.settings = settings;
        this.applications = applications;
    }

    /** Returns when the node has started. */
    void start() {
        SpringApplication application = applications.get();
        application.addInitializers(context ->
                context.getBeanFactory().registerSingleton("clusterNodeSettings", settings));
        ConfigurableApplicationContext context;
        try {
            context = application.run();
        } catch (RuntimeException failed) {
            keepMembersAfterRollback(failed);
            throw failed;
        }
        SecondClusterMonitor monitor = context.getBean(SecondClusterMonitor.class);
        // The thread is no daemon, so that it keeps the process alive between the two contexts.
        Thread.ofPlatform()
                .daemon(false)
                .name("lynse-node-restart")
                .start(() -> {
                    if (monitor.awaitLeave()) restart(context, monitor);
                });
    }

    private void restart(ConfigurableApplicationContext context, SecondClusterMonitor monitor) {
        try {
            context.close();
            if (monitor.wasEmptyAtClose()) {
                Path kept =
                        HostDirectory.leaveCluster(
                                settings.dataDir(),
                                settings.cluster().nodeId(),
                                settings.statePath());
                System.out.println(
                        "This node has left its empty cluster. The cluster's files are in " + kept);
            }
            start();
        } catch (IOException | RuntimeException failed) {
            System.err.println(
                    ServerMain.NAME
                            + ": cannot restart to join the other cluster: "
                            + CoordinatorStartupFailure.explain(failed));
            System.exit(1);
        }
    }

    /** A later start can succeed, once the restored metadata has passed the cached version. */
    private void keepMembersAfterRollback(RuntimeException failed) {
        for (Throwable cause = failed; cause != null; cause = cause.getCause()) {
            if (cause instanceof MetadataRollbackException rollback) {
                ReplicaHost.suspendDeletions(settings.dataDir(), rollback.getMessage());
            }
        }
    }
}
