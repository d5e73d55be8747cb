package io.lynse.tests.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.config.command.ServeOptions;
import io.lynse.http.app.ServiceApplication;
import io.lynse.model.cluster.GrpcPort;
import io.lynse.shard.app.ShardNode;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.ClusterJson;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.web.server.servlet.ServletWebServerFactory;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

class EarlyRejoinIT {

    @Test
    void aRestartedMemberServesItsGroupBeforeItHasAWebServer(@TempDir Path directory)
            throws IOException {
        int port = FreePorts.find(1).getFirst();
        Path data = directory.resolve("node");
        Path layout = ClusterJson.write(directory, List.of("http://127.0.0.1:" + port));
        try (Server node = Server.node(data, "127.0.0.1", port);
                Server coordinator = Server.coordinator(layout, directory.resolve("cache.json"))) {
            awaitWrite(coordinator, "before");
            node.close();
            var served = new AtomicBoolean();
            var failBeforeHttp =
                    new BeanPostProcessor() {
                        @Override
                        public Object postProcessAfterInitialization(Object bean, String name) {
                            if (!(bean instanceof ServletWebServerFactory)) return bean;
                            awaitWrite(coordinator, "after");
                            served.set(true);
                            throw new IllegalStateException("no web server");
                        }
                    };
            var restart =
                    ServiceApplication.of(
                            new ServeOptions(),
                            ShardNode.class,
                            Map.of(
                                    "lynse.data-dir",
                                    data.toString(),
                                    "server.port",
                                    port,
                                    "lynse.warm-up",
                                    false));
            restart.addInitializers(
                    context -> context.getBeanFactory().addBeanPostProcessor(failBeforeHttp));

            assertThatThrownBy(restart::run).hasRootCauseMessage("no web server");

            assertThat(served).isTrue();
            assertThatThrownBy(() ->
                            new Socket(InetAddress.getLoopbackAddress(), GrpcPort.of(port)).close())
                    .as("the failed start closes the gRPC port")
                    .isInstanceOf(ConnectException.class);
        }
    }

    private static void awaitWrite(Server coordinator, String database) {
        await().atMost(Server.TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() ->
                        coordinator
                                .api()
                                .call(
                                        "/create_database",
                                        Map.of("database_name", database, "drop_if_exists", true)));
    }
}
