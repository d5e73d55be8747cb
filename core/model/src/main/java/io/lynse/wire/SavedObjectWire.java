package io.lynse.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.model.blob.SavedObjectChange;
import io.lynse.model.request.RequestId;
import io.lynse.wire.v1.ChangeSavedObject;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;

/** Builds and parses the log entry {@code CHANGE_SAVED_OBJECT}, without copying the value. */
public final class SavedObjectWire {

    private SavedObjectWire() {}

    /** A parsed entry. Its value is a view of the payload. */
    public record Entry(SavedObjectChange change, ByteString writeId) {}

    /** Returns the entry, with a random write id. */
    public static BulkMessage message(SavedObjectChange change) {
        UUID id = UUID.randomUUID();
        ByteBuffer writeId =
                ByteBuffer.allocate(RequestId.WRITE_ID_BYTES)
                        .putLong(id.getMostSignificantBits())
                        .putLong(id.getLeastSignificantBits());
        var head =
                ChangeSavedObject.newBuilder()
                        .setKey(change.key())
                        .setWriteId(ByteString.copyFrom(writeId.flip()));
        Long expected = change.expectedVersion();
        if (expected != null) head.setExpectedVersion(expected);
        return new BulkMessage(
                head.build(),
                List.of(
                        new BulkMessage.Part(
                                ChangeSavedObject.VALUE_FIELD_NUMBER, change.value())));
    }

    public static Entry parse(ByteBuffer payload) throws InvalidProtocolBufferException {
        BulkMessage.Split split = BulkMessage.split(payload, ChangeSavedObject.VALUE_FIELD_NUMBER);
        var head = ChangeSavedObject.parseFrom(split.head());
        return new Entry(
                new SavedObjectChange(
                        head.getKey(),
                        head.hasExpectedVersion() ? head.getExpectedVersion() : null,
                        split.parts().getFirst()),
                head.getWriteId());
    }
}
