package io.lynse.shard.app;

import io.lynse.engine.Engine;
import io.lynse.http.logs.LogApiSettings;
import io.lynse.http.shards.RetentionLoop;
import io.lynse.http.shards.StreamCensus;
import io.lynse.http.shards.StreamSizes;
import io.lynse.shard.database.StandaloneLogBackend;
import io.lynse.shard.grpc.GrpcPeers;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.metrics.StreamServiceMetrics;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.shard.restore.StandaloneRestore;
import io.lynse.shard.stream.ReplicaStreams;
import io.lynse.shard.upload.BlockUploader;
import io.lynse.shard.upload.CheckpointUploader;
import io.lynse.shard.upload.UploadResources;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds log streams to a {@link ShardNode}. */
@Configuration(proxyBeanMethods = false)
class ShardNodeStreams {
    @Bean
    ReplicaStreams replicaStreams(Engine engine, NodeResources resources) {
        return resources.streams().streamsOf(engine);
    }

    @Bean
    StandaloneLogBackend logBackend(
            Engine engine, NodeMembership membership, ReplicaStreams streams, LogApiSettings logs) {
        return new StandaloneLogBackend(
                engine, membership, streams, logs.flushThreshold().toBytes());
    }

    @Bean
    BlockUploader blockUploader(
            UploadResources resources,
            Engine engine,
            NodeMembership membership,
            MemberDriver member,
            CheckpointUploader checkpoints,
            GrpcPeers peers) {
        return BlockUploader.start(resources, engine, membership, member, checkpoints, peers);
    }

    @Bean(initMethod = "start")
    RetentionLoop retentionLoop(StandaloneLogBackend backend, LogApiSettings logs) {
        return new RetentionLoop(
                backend, StreamSizes.byQuery(), logs.retention(), System::currentTimeMillis);
    }

    @Bean
    StandaloneStatusController standaloneStatusController(
            StandaloneRestore restore,
            Engine engine,
            StandaloneLogBackend backend,
            CheckpointUploader uploader,
            LogApiSettings logs) {
        return new StandaloneStatusController(
                restore,
                engine,
                new StreamCensus(
                        backend::shards, _ -> true, StreamSizes.byQuery(), logs.partitionCount()),
                uploader);
    }

    @Bean
    StreamServiceMetrics streamServiceMetrics(NodeResources resources) {
        return new StreamServiceMetrics(resources.streams());
    }
}
