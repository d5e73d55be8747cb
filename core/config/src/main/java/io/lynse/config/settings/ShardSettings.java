package io.lynse.config.settings;

import io.lynse.config.definition.Definition;
import io.lynse.config.definition.Layout;
import io.lynse.config.definition.Service;
import io.lynse.config.definition.Setting;
import io.lynse.config.definition.SettingGroup;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings of a shard node, and of the members that an equal node hosts.
 *
 * @param dataDir the value of {@link ProcessSettings#dataDir}
 */
@SettingGroup(
        topic = "shard",
        services = {Service.SHARD, Service.NODE})
@ConfigurationProperties("lynse")
public record ShardSettings(
        @DefaultValue(ProcessSettings.DATA_DIR) Path dataDir,
        @Setting(
                        flags = "--adopt-copy",
                        services = Service.SHARD,
                        help =
                                "If the data directory was copied from another node, assigns it a"
                                        + " new node id. Use it to [seed a replica from a"
                                        + " copy](../operations/maintenance.md#rebuild-a-replica).")
                boolean adoptCopy,
        @Setting(
                        defaultText = "10% of the disk, at most `10GB`",
                        help =
                                "Soft watermark. With less free space, the node logs a warning and"
                                        + " stops retaining log for lagging replicas. Set both"
                                        + " watermarks or neither.")
                @Nullable DataSize diskSoftFree,
        @Setting(
                        defaultText = "5% of the disk, at most `2GB`",
                        help =
                                "Hard watermark. With less free space, the node rejects writes that"
                                        + " need more space. Must not exceed the soft watermark.")
                @Nullable DataSize diskHardFree,
        @Setting(
                        help =
                                "Uses Lynse's vector kernels for exact search and graphs. `false`"
                                        + " uses Lucene's implementation, which is slower. Exact"
                                        + " searches return the same results.")
                @DefaultValue("true")
                boolean kernels,
        @Setting(help = "Uses idle CPU time after startup to warm up the JIT compiler.")
                @DefaultValue("true")
                boolean warmUp,
        @Setting(
                        ignoredIn = Layout.STANDALONE,
                        min = 0,
                        defaultText = "`4GB`",
                        help =
                                "Maximum write-ahead log retained for a lagging replica. A replica"
                                        + " that lags further is rebuilt from a checkpoint.")
                @Nullable DataSize logFollowerBytes,
        @Setting(
                        min = 1,
                        defaultText = "`24h`",
                        help =
                                "Maximum time for which a checkpoint stays pinned. A copy of the"
                                        + " data directory must finish within this time after"
                                        + " `/checkpoint`.")
                @Nullable Duration logPinAge,
        @Setting(
                        ignoredIn = Layout.STANDALONE,
                        min = 1,
                        defaultText = "`100`",
                        help =
                                "Rate limit for all outgoing checkpoint transfers together, in"
                                        + " units of 1,000,000 bytes per second.")
                @Nullable Integer catchUpMbPerSec,
        @Setting(
                        min = 0,
                        defaultText = "20 MiB per second",
                        help =
                                "Rate of the background scan for"
                                    + " [corruption](../operations/corruption.md), in units of"
                                    + " 1,000,000 bytes per second. With `0`, the scan runs only"
                                    + " when the checksums of a group's members differ.")
                @Nullable Integer scrubMbPerSec,
        @Setting(
                        min = 1_000,
                        help =
                                "Interval between the starts of two background scans for"
                                        + " corruption. The first scan begins at startup.")
                @DefaultValue("24h")
                Duration scrubInterval,
        // The minimum is two heartbeats.
        @Setting(
                        ignoredIn = Layout.STANDALONE,
                        min = 500,
                        max = 5_000,
                        help =
                                "If a replica makes no progress on a write for this long, it is"
                                    + " removed from the in-sync set. See"
                                    + " [Replication](../internals/replication.md#how-long-a-write-waits-for-a-replica).")
                @DefaultValue("1s")
                Duration replicationTimeout,
        @Setting(
                        ignoredIn = Layout.STANDALONE,
                        min = 1_000,
                        help =
                                "Interval at which the members of a shard group compare row"
                                        + " checksums.")
                @DefaultValue("30s")
                Duration checksumInterval,
        @Setting(
                        ignoredIn = Layout.STANDALONE,
                        help =
                                "Lets replicas serve reads under a"
                                    + " [lease](../guides/reads-and-retries.md#read-leases). With"
                                    + " `false` on every node, the primary confirms each read of a"
                                    + " replica, and no read depends on clocks.")
                @DefaultValue("true")
                boolean readLeases,
        @Setting(
                        ignoredIn = Layout.STANDALONE,
                        min = 0,
                        help =
                                "Maximum time for which a node delays its shutdown while the"
                                    + " cluster depends on it: a primary whose replicas are all"
                                    + " stale, or a metadata owner while another owner is down. The"
                                    + " node does not wait if no coordinator has probed it for 30"
                                    + " s. Useful for [rolling"
                                    + " restarts](../operations/maintenance.md#restart-a-shard-node)."
                                    + " Include it in the supervisor's stop timeout.")
                @DefaultValue("0s")
                Duration stopWait,
        @Setting(
                        ignoredIn = Layout.STANDALONE,
                        help =
                                "The DNS name in this node's cluster address. If it is set, the"
                                    + " node rejects internal calls that were sent to another DNS"
                                    + " name. Set it if [IP addresses are"
                                    + " reused](../operations/kubernetes.md#reused-pod-addresses)."
                                    + " The Helm chart sets it.")
                @DefaultValue("")
                String hostName,
        @Setting(
                        min = 0,
                        defaultText = "up to 40% of the memory",
                        help =
                                "Off-heap memory for all loaded HNSW and DiskANN graphs. A graph"
                                        + " that does not fit stays mapped. See [Memory for"
                                        + " vectors](../operations/memory.md#memory-for-vectors).")
                @Nullable DataSize graphMemory,
        @Setting(
                        min = 16 << 20,
                        defaultText = "up to an eighth of the memory",
                        help =
                                "Off-heap memory for the codes of the running graph build. A larger"
                                        + " collection gets several graphs.")
                @Nullable DataSize graphBuildMemory,
        @Setting(
                        min = 0,
                        defaultText = "up to an eighth of the memory",
                        help =
                                "Off-heap memory for the quantized vectors that speed up exact"
                                        + " search.")
                @Nullable DataSize quantizedMemory,
        @Setting(
                        min = 0,
                        defaultText = "an eighth of the heap",
                        help = "Heap for quantized, IVF and SPANN indexes.")
                @Nullable DataSize codeIndexMemory,
        @Setting(
                        min = 0,
                        defaultText = "an eighth of the heap",
                        help =
                                "Heap for the indexes of small segments and for named vector"
                                    + " fields. Together with the code indexes, at most half of the"
                                    + " heap.")
                @Nullable DataSize fieldIndexMemory) {

    public ShardSettings {
        Definition.checkAll(
                ShardSettings.class,
                dataDir,
                adoptCopy,
                diskSoftFree,
                diskHardFree,
                kernels,
                warmUp,
                logFollowerBytes,
                logPinAge,
                catchUpMbPerSec,
                scrubMbPerSec,
                scrubInterval,
                replicationTimeout,
                checksumInterval,
                readLeases,
                stopWait,
                hostName,
                graphMemory,
                graphBuildMemory,
                quantizedMemory,
                codeIndexMemory,
                fieldIndexMemory);
        if ((diskSoftFree == null) != (diskHardFree == null)) {
            throw new IllegalArgumentException(
                    "lynse.disk-soft-free and lynse.disk-hard-free must be set together");
        }
    }
}
