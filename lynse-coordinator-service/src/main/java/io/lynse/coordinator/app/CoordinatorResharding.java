package io.lynse.coordinator.app;

import io.lynse.coordinator.collection.SwitchGate;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.lease.LeaseElector;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.reshard.GroupGenerations;
import io.lynse.coordinator.reshard.ReshardingLoop;
import io.lynse.coordinator.reshard.StepExecutor;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.upload.ImageUploader;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds the resharding of collections to a {@link CoordinatorNode}. */
@Configuration(proxyBeanMethods = false)
class CoordinatorResharding {
    @Bean
    SwitchGate switchGate() {
        return new SwitchGate();
    }

    @Bean(initMethod = "start")
    ReshardingLoop reshardingLoop(
            MetadataAuthority authority,
            LeaseElector lease,
            LeaderCommands commands,
            GroupCalls groups,
            ImageUploader images,
            SwitchGate switches) {
        return new ReshardingLoop(
                authority,
                lease,
                new StepExecutor(commands, groups, new GroupGenerations(groups), images),
                switches);
    }
}
