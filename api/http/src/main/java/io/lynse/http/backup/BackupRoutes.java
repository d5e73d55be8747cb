package io.lynse.http.backup;

import io.lynse.config.settings.MaintenanceSettings;
import io.lynse.maintenance.backup.BackupService;
import io.lynse.maintenance.backup.BackupSource;
import io.lynse.maintenance.backup.SweepLoop;
import io.lynse.objectstore.store.ConfiguredStore;

import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds the backup routes and the sweep loop to a service that has a {@link BackupSource} bean. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(MaintenanceSettings.class)
public class BackupRoutes {
    @Bean
    BackupService backupService(BackupSource source, ConfiguredStore store) {
        return new BackupService(source, store);
    }

    @Bean
    BackupJobs backupJobs() {
        return new BackupJobs();
    }

    @Bean
    BackupController backupController(BackupService backups, BackupJobs jobs) {
        return new BackupController(backups, jobs);
    }

    @Bean(initMethod = "start")
    SweepLoop sweepLoop(BackupService backups, MaintenanceSettings settings) {
        return new SweepLoop(backups, settings.sweepInterval());
    }
}
