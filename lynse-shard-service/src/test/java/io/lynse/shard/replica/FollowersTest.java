package io.lynse.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.metadata.MemberImage;
import io.lynse.model.Lsn;
import io.lynse.model.NodeId;
import io.lynse.storage.log.Claim;
import io.lynse.storage.log.Kept;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests for which followers a primary's real log retains entries. */
class FollowersTest {

    private static final NodeId LEFT = new NodeId("left");
    private static final NodeId STAYED = new NodeId("stayed");

    @TempDir
    Path folder;

    /** Nothing else would release the entries, because an epoch can last for weeks. */
    @Test
    void theLogIsKeptForMembersAlone() {
        try (Engine engine = Engine.open(EngineSettings.of(folder).withWarmUp(false))) {
            var followers = new Followers(engine.log());
            var left = new MemberImage("http://left:1", LEFT);
            var stayed = new MemberImage("http://stayed:1", STAYED);
            followers.register(left);
            followers.register(stayed);
            assertThat(claims(engine)).contains(fromTheFirst(LEFT), fromTheFirst(STAYED));
            followers.keepOnly(List.of(new MemberImage("http://moved:1", STAYED)));
            assertThat(claims(engine)).contains(fromTheFirst(STAYED)).doesNotContain(fromTheFirst(LEFT));
            followers.register(left);
            assertThat(claims(engine)).as("the node has rejoined the group").contains(fromTheFirst(LEFT));
        }
    }

    private static List<Claim> claims(Engine engine) {
        return engine.health().keptLog().holds().stream().map(Kept.Hold::claim).toList();
    }

    private static Claim fromTheFirst(NodeId member) {
        return new Claim.Follower(member, new Lsn(1));
    }
}
