package io.lynse.http.blob;

import io.lynse.backend.Backend;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Registers the blob routes. */
@Configuration(proxyBeanMethods = false)
public class BlobRoutes {

    @Bean
    BlobController blobController(Backend backend) {
        return new BlobController(backend.blobs());
    }
}
