package io.lynse.http.app;

import org.springframework.core.env.Environment;

import java.util.ArrayList;
import java.util.List;

/** Derives the URLs of a server that work on the server's own machine. */
record ServerUrls(Environment environment) {

    String console(int port) {
        return base(port) + "/console/";
    }

    /** Returns the lines that open a text log. Port 0 has none, because it is not yet chosen. */
    List<String> banner() {
        int port = environment.getProperty("server.port", Integer.class, 0);
        if (port == 0) return List.of();
        var lines = new ArrayList<String>();
        lines.add("  Console:      " + console(port));
        lines.add("  API:          " + base(port));
        Integer rest = environment.getProperty("lynse.qdrant.http-port", Integer.class);
        if (rest != null) lines.add("  Qdrant REST:  " + base(rest));
        Integer grpc = environment.getProperty("lynse.qdrant.grpc-port", Integer.class);
        if (grpc != null) lines.add("  Qdrant gRPC:  " + host() + ":" + grpc);
        return lines;
    }

    private String base(int port) {
        String scheme = environment.containsProperty("lynse.tls.certificate") ? "https" : "http";
        return scheme + "://" + host() + ":" + port;
    }

    private String host() {
        String address = environment.getProperty("server.address", "0.0.0.0");
        return switch (address) {
            case "0.0.0.0", "::", "[::]" -> "localhost";
            default ->
                    address.contains(":") && !address.startsWith("[")
                            ? "[" + address + "]"
                            : address;
        };
    }
}
