package com.example.search;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Starts the service. Spring AI creates the vector store and the model from application.yaml. */
@SpringBootApplication
public class SearchApplication {

    public static void main(String[] arguments) {
        // Otherwise the tokenizer's library, DJL, queries EC2's metadata service to report usage.
        System.setProperty("OPT_OUT_TRACKING", "true");
        SpringApplication.run(SearchApplication.class, arguments);
    }
}
