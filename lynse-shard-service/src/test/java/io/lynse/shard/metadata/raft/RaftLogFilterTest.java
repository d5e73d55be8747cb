package io.lynse.shard.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.concurrent.CompletionException;

class RaftLogFilterTest {

    @Test
    void hidesAnOutageButKeepsAFaultAndNamesItsNode() {
        var context = new LoggerContext();
        var events = new ListAppender<ILoggingEvent>();
        events.start();
        context.getLogger("ROOT").addAppender(events);
        context.getLogger("ROOT").setLevel(Level.INFO);
        context.addTurboFilter(new RaftLogFilter(text -> text.replace("5ee977c0", "node-1")));
        var ratis = context.getLogger("org.apache.ratis.server.RaftServer");

        ratis.warn("{}: retrying", "5ee977c0", new RaftOutbound.Unreachable("refused"));
        ratis.error("not ready", new CompletionException(new ServerNotReadyException("starting")));
        ratis.error("{}: cannot write", "5ee977c0", new IOException("disk failure"));

        assertThat(events.list)
                .map(Object::toString)
                .containsExactly("[ERROR] node-1: cannot write");
        assertThat(events.list.getFirst().getThrowableProxy().getMessage())
                .isEqualTo("disk failure");
    }
}
