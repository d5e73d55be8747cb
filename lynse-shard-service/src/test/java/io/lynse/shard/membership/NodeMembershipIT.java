package io.lynse.shard.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.membership.GroupView.Member;
import io.lynse.shard.membership.GroupView.Replica;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class NodeMembershipIT {

    static final NodeId ME = new NodeId("me");
    static final ShardGroupId SG0 = new ShardGroupId("sg0");

    @TempDir Path directory;

    @Test
    void persistsStateTransitions() throws IOException {
        NodeMembership node = open();
        node.transitionTo(member(new Epoch(5)));
        assertThat(onDisk())
                .isEqualTo(member(new Epoch(5)).persistent())
                .isEqualTo(node.state().persistent());
        assertThat(open().state())
                .as("a restart keeps the assignment but leads no epoch")
                .isEqualTo(RuntimeState.started(ME, node.state().persistent()));
    }

    @Test
    void aNewerViewIsWrittenOnlyIfTheGroupOrAnEpochHasChanged() throws IOException {
        var epoch = new Epoch(5);
        NodeMembership node = open();
        node.transitionTo(member(epoch));

        var unchanged = new PersistentState.Assignment(view(5, 11), "http://me");
        node.transitionTo(
                new RuntimeState(ME, new PersistentState(unchanged, epoch, epoch), epoch));
        assertThat(node.state().persistent().assignment()).isEqualTo(unchanged);
        assertThat(onDisk()).isEqualTo(member(epoch).persistent());

        var alone =
                new PersistentState.Assignment(view(5, 12).withReplicas(List.of()), "http://me");
        for (Epoch seen : List.of(epoch, epoch.next())) {
            var changed = new PersistentState(alone, seen, epoch);
            node.transitionTo(RuntimeState.started(ME, changed));
            assertThat(onDisk()).isEqualTo(changed);
        }
    }

    @Test
    void memberRejectsDirectWriteAndNamesItsCoordinator() throws IOException {
        NodeMembership node = open();
        assertThat(node.<Epoch>appendStandalone(epoch -> epoch)).isEqualTo(new Epoch(1));
        node.transitionTo(member(new Epoch(5)));
        assertThatThrownBy(() -> node.appendStandalone(epoch -> epoch))
                .hasMessageContaining("http://door");
        NodeMembership restarted = open();
        assertThatThrownBy(() -> restarted.appendStandalone(epoch -> epoch))
                .hasMessageContaining("http://door");
    }

    @Test
    void rejectsStandaloneAppendWhileJoining() throws IOException {
        NodeMembership node = open();
        node.beginJoining();
        assertThatThrownBy(() -> node.appendStandalone(epoch -> epoch))
                .hasMessageContaining("joining");
        node.abortJoining();
        assertThat(node.<Epoch>appendStandalone(epoch -> epoch)).isEqualTo(new Epoch(1));
    }

    @Test
    void standaloneRestartClaimsNextEpoch() throws IOException {
        assertThat(open().<Epoch>appendStandalone(epoch -> epoch)).isEqualTo(new Epoch(1));
        assertThat(open().<Epoch>appendStandalone(epoch -> epoch)).isEqualTo(new Epoch(2));
    }

    @Test
    void corruptFileFailsOpenAndIsNamed() throws IOException {
        open().transitionTo(member(new Epoch(5)));
        Path file = directory.resolve("membership");
        byte[] intact = Files.readAllBytes(file);
        for (int at = 0; at < intact.length; at++) {
            byte[] corrupt = intact.clone();
            corrupt[at] ^= 1;
            Files.write(file, corrupt);
            assertThatThrownBy(this::open)
                    .as("byte %d", at)
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(file.toString());
        }
        Files.write(file, java.util.Arrays.copyOf(intact, intact.length - 1));
        assertThatThrownBy(this::open)
                .isInstanceOf(IOException.class)
                .hasMessageContaining(file.toString());
    }

    @Test
    void missingFileFailsOpenIfLogHasEntries() {
        assertThatThrownBy(() -> NodeMembership.open(directory, ME, true))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("membership is missing");
    }

    private NodeMembership open() throws IOException {
        return NodeMembership.open(directory, ME, false);
    }

    private PersistentState onDisk() {
        try {
            return new MembershipFile(directory).read().orElseThrow();
        } catch (IOException unreadable) {
            throw new AssertionError(unreadable);
        }
    }

    private static RuntimeState member(Epoch led) {
        return new RuntimeState(
                ME,
                new PersistentState(
                        new PersistentState.Assignment(view(led.value(), 10), "http://me"),
                        led,
                        led),
                led);
    }

    private static GroupView view(long epoch, long metaEpoch) {
        return new GroupView(
                "c",
                SG0,
                new Epoch(epoch),
                metaEpoch,
                3,
                new Member("http://me", ME),
                List.of(new Replica(new Member("http://you", null), ReplicaState.STALE)),
                "http://door");
    }
}
