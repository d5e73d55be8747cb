package io.lynse.events.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogEventReuseTest {
    @Test
    void anUnusedFieldDoesNotKeepTheTextOfAnEarlierEvent() {
        var event = new LogEvent().reset("wide");
        event.set("a", FieldType.STRING, "1")
                .set("b", FieldType.STRING, "2")
                .set("c", FieldType.STRING, "3");
        LogEvent.Field unused = event.field(1);
        LogEvent.Field removed = event.field(2);
        event.removeIf(field -> field.name().equals("c"));

        event.reset("narrow").set("a", FieldType.STRING, "1");
        event.reset("next");

        assertThat(unused.bytes()).isEmpty();
        assertThat(removed.bytes()).isEmpty();
    }
}
