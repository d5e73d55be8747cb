package io.lynse.http.app;

import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.context.ApplicationListener;

import java.util.List;

/** Prints the server's URLs before the first line of a text log. */
final class UrlBanner implements ApplicationListener<ApplicationContextInitializedEvent> {

    @Override
    public void onApplicationEvent(ApplicationContextInitializedEvent event) {
        List<String> lines =
                new ServerUrls(event.getApplicationContext().getEnvironment()).banner();
        if (!lines.isEmpty()) System.out.println("\n" + String.join("\n", lines) + "\n");
    }
}
