package io.lynse.objectstore.store;

import io.lynse.testkit.process.MinioServer;

import org.gaul.s3proxy.BlobStores;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

import software.amazon.awssdk.services.s3.S3Client;

import java.net.URI;
import java.util.Properties;

/** Runs the contract against s3proxy in this process. */
class S3ObjectStoreIT extends S3StoreContract {

    private static S3Proxy server;
    private static URI endpoint;

    @BeforeAll
    static void startServer() throws Exception {
        server =
                S3Proxy.builder()
                        .blobStore(BlobStores.create("transient", new Properties()))
                        .endpoint(URI.create("http://127.0.0.1:0"))
                        .awsAuthentication(
                                AuthenticationType.AWS_V4,
                                MinioServer.ACCESS_KEY,
                                MinioServer.SECRET_KEY)
                        .build();
        server.start();
        endpoint = URI.create("http://127.0.0.1:" + server.getPort());
        try (S3Client client = client(endpoint)) {
            client.createBucket(request -> request.bucket(BUCKET));
        }
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.stop();
    }

    @Override
    URI endpoint() {
        return endpoint;
    }
}
