package io.lynse.qdrant.api;

import com.google.protobuf.Message;

import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.Trait;
import io.lynse.qdrant.model.Call;

import java.util.Set;
import java.util.function.BiFunction;

/**
 * One operation, as both protocols call it.
 *
 * @param name the full gRPC method name, such as {@code qdrant.Points/Upsert}
 * @param prototype the default instance of the request
 * @param handler returns the response without its {@code time}, or throws
 */
public record Operation(
        String name,
        Access access,
        Set<Trait> traits,
        Message prototype,
        BiFunction<Message, Call, Message> handler) {
    public Operation {
        traits = Set.copyOf(traits);
    }
}
