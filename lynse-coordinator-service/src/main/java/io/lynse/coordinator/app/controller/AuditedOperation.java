package io.lynse.coordinator.app.controller;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.auth.Caller;
import io.lynse.model.cluster.ShardGroupId;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Audit logging and argument parsing for operator commands. Regardless of the audit settings, each
 * command is logged when it begins and when it ends, because even a failed command may have changed
 * something.
 */
public final class AuditedOperation {

    private static final Logger log = LoggerFactory.getLogger(AuditedOperation.class);

    private AuditedOperation() {}

    static <T> T audited(String action, Map<String, Object> fields, Supplier<T> change) {
        audit(action, fields, "begun");
        try {
            T result = change.get();
            audit(action, fields, "done");
            return result;
        } catch (RuntimeException failed) {
            audit(action, fields, "failed: " + failed.getMessage());
            throw failed;
        }
    }

    static void audit(String action, Map<String, Object> fields, String outcome) {
        LoggingEventBuilder event = Caller.attribute(log.atInfo().addKeyValue("action", action));
        for (var field : new TreeMap<>(fields).entrySet()) {
            event = event.addKeyValue(field.getKey(), field.getValue());
        }
        event.addKeyValue("outcome", outcome).log("audit");
    }

    static ShardGroupId group(String field, String text) {
        if (text.isBlank()) {
            throw new LynseException(
                    LynseError.invalid(field, field + ": the shard group name must not be blank"));
        }
        return new ShardGroupId(text);
    }

    static List<NodeAddress> addresses(String field, List<String> texts) {
        var addresses = new ArrayList<NodeAddress>();
        for (String text : texts) {
            addresses.add(address(field + "[" + addresses.size() + "]", text));
        }
        return addresses;
    }

    static NodeAddress address(String field, String text) {
        try {
            return NodeAddress.parse(text);
        } catch (IllegalArgumentException invalid) {
            throw new LynseException(
                    LynseError.invalid(field, field + ": " + invalid.getMessage()), invalid);
        }
    }
}
