package io.lynse.metadata;

import io.lynse.model.cluster.ShardGroupId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The immutable routing table of one collection, which assigns each bucket to a shard group. A
 * striped table stores no assignment, so its size does not depend on the number of buckets.
 */
public final class BucketTable {

    private static final int GROUPS_MAX = Short.MAX_VALUE;

    private final List<ShardGroupId> groups;
    private final int bucketCount;

    /** The group number of each bucket, or null if the table is striped. */
    private final short @Nullable [] owners;

    private BucketTable(List<ShardGroupId> groups, int bucketCount, short @Nullable [] owners) {
        this.groups = groups;
        this.bucketCount = bucketCount;
        this.owners = owners;
    }

    /** Returns a table that assigns bucket i to group i modulo the number of groups. */
    public static BucketTable striped(List<ShardGroupId> groups, int bucketCount) {
        if (groups.isEmpty() || groups.size() > GROUPS_MAX) {
            throw new IllegalArgumentException("invalid number of shard groups: " + groups.size());
        }
        if (bucketCount < 1) {
            throw new IllegalArgumentException("bucket_count must be at least 1: " + bucketCount);
        }
        return new BucketTable(List.copyOf(groups), bucketCount, null);
    }

    /**
     * Returns a table with the given assignment.
     *
     * @param groupOfBucket one group per bucket
     */
    public static BucketTable of(List<ShardGroupId> groupOfBucket) {
        if (groupOfBucket.isEmpty()) {
            throw new IllegalArgumentException("a bucket table must have at least one bucket");
        }
        var numbers = new LinkedHashMap<ShardGroupId, Short>();
        var owners = new short[groupOfBucket.size()];
        for (int bucket = 0; bucket < owners.length; bucket++) {
            owners[bucket] =
                    numbers.computeIfAbsent(groupOfBucket.get(bucket), _ -> (short) numbers.size());
        }
        boolean striped =
                IntStream.range(0, owners.length)
                        .allMatch(bucket -> owners[bucket] == bucket % numbers.size());
        return new BucketTable(
                List.copyOf(numbers.keySet()), owners.length, striped ? null : owners);
    }

    /** Returns whether bucket i belongs to group i modulo the number of groups. */
    public boolean isStriped() {
        return owners == null;
    }

    public int bucketCount() {
        return bucketCount;
    }

    /** Returns the groups that own a bucket, in order of first appearance. */
    public List<ShardGroupId> groups() {
        return groups;
    }

    public ShardGroupId groupOf(int bucket) {
        return groups.get(groupNumberOf(bucket));
    }

    /** Returns the index of the bucket's group in {@link #groups}. */
    public int groupNumberOf(int bucket) {
        Objects.checkIndex(bucket, bucketCount);
        return owners == null ? bucket % groups.size() : owners[bucket];
    }

    /** Returns the group number of each bucket as two big-endian bytes. */
    public byte[] encodeNumbers() {
        var bytes = ByteBuffer.allocate(bucketCount * Short.BYTES);
        for (int bucket = 0; bucket < bucketCount; bucket++)
            bytes.putShort((short) groupNumberOf(bucket));
        return bytes.array();
    }

    /** Returns a view of the group name of each bucket, as JSON documents show it. */
    public List<String> names() {
        return new AbstractList<>() {
            @Override
            public String get(int bucket) {
                return groupOf(bucket).value();
            }

            @Override
            public int size() {
                return bucketCount;
            }
        };
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof BucketTable that
                && bucketCount == that.bucketCount
                && groups.equals(that.groups)
                && Arrays.equals(owners, that.owners);
    }

    @Override
    public int hashCode() {
        return Objects.hash(groups, bucketCount, Arrays.hashCode(owners));
    }

    @Override
    public String toString() {
        return bucketCount + " buckets over " + groups;
    }
}
