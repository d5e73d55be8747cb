package io.lynse.streams;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;

import io.lynse.error.IoErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventId;
import io.lynse.events.model.IdKind;
import io.lynse.events.model.IdWindowSize;
import io.lynse.events.model.StreamLimit;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.Names;
import io.lynse.storage.entry.DecodedEntry;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.storage.entry.WriteId;
import io.lynse.streams.block.NamedBatch;
import io.lynse.streams.segment.SegmentDescription;
import io.lynse.streams.segment.SegmentObject;
import io.lynse.streams.segment.SequenceSet;
import io.lynse.streams.summary.SummaryObject;
import io.lynse.wire.LogSettingsWire;
import io.lynse.wire.RetentionWire;
import io.lynse.wire.v1.AppendEvents;
import io.lynse.wire.v1.ApplyRetention;
import io.lynse.wire.v1.DeleteEvents;
import io.lynse.wire.v1.DeletedBlockEvents;
import io.lynse.wire.v1.DropStream;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.ExpireBlocks;
import io.lynse.wire.v1.RecordRemoteBlock;
import io.lynse.wire.v1.SealBlocks;
import io.lynse.wire.v1.StreamBatch;
import io.lynse.wire.v1.UploadedSegment;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;

/** Decodes the payloads of the log streams' entries. Stateless. */
public final class StreamEntries {
    /** The format version of all entry types. */
    public static final int VERSION = 1;

    private static final int SEGMENT_CHUNKS_MAX = 1 << 20;

    private StreamEntries() {}

    /** Returns whether this is the type and version of an entry of the log streams. */
    public static boolean supports(int type, int version) {
        return version == VERSION
                && (type == EntryType.APPEND_EVENTS_VALUE
                        || type == EntryType.DELETE_EVENTS_VALUE
                        || type == EntryType.REPLACE_REMOTE_BLOCK_VALUE
                        || type == EntryType.APPEND_EVENTS_WITH_IDS_VALUE
                        || type == EntryType.APPEND_DISTINCT_EVENTS_VALUE
                        || type == EntryType.APPEND_EVENTS_WITH_LIMIT_VALUE
                        || type == EntryType.APPEND_EVENTS_WITH_LABEL_SETS_VALUE
                        || type == EntryType.APPEND_EVENTS_WITH_ID_WINDOW_VALUE
                        || type == EntryType.EXPIRE_BLOCKS_VALUE
                        || type == EntryType.DROP_STREAM_VALUE
                        || type == EntryType.APPLY_RETENTION_VALUE
                        || type == EntryType.RECORD_REMOTE_BLOCK_VALUE
                        || type == EntryType.SEAL_BLOCKS_VALUE);
    }

    /**
     * Decodes a payload for submission. A malformed payload gives a {@link
     * StreamOperation.Malformed}. The operation does not refer to the payload's memory.
     */
    public static ParsedEntry parse(int type, int version, ByteBuffer payload) {
        return new ParsedEntry(type, version, payload, decode(type, version, payload));
    }

    static DecodedEntry decode(int type, int version, ByteBuffer payload) {
        if (!supports(type, version)) {
            return malformed("unknown version " + version + " of entry type " + type);
        }
        try {
            CodedInputStream in =
                    UnsafeByteOperations.unsafeWrap(payload.duplicate()).newCodedInput();
            in.enableAliasing(true);
            return switch (type) {
                case EntryType.APPEND_EVENTS_VALUE,
                        EntryType.APPEND_EVENTS_WITH_IDS_VALUE,
                        EntryType.APPEND_DISTINCT_EVENTS_VALUE,
                        EntryType.APPEND_EVENTS_WITH_LIMIT_VALUE,
                        EntryType.APPEND_EVENTS_WITH_LABEL_SETS_VALUE,
                        EntryType.APPEND_EVENTS_WITH_ID_WINDOW_VALUE ->
                        append(AppendEvents.parseFrom(in), type);
                case EntryType.EXPIRE_BLOCKS_VALUE -> expire(ExpireBlocks.parseFrom(in));
                case EntryType.DROP_STREAM_VALUE -> drop(DropStream.parseFrom(in));
                case EntryType.APPLY_RETENTION_VALUE ->
                        applyRetention(ApplyRetention.parseFrom(in));
                case EntryType.SEAL_BLOCKS_VALUE -> seal(SealBlocks.parseFrom(in));
                case EntryType.DELETE_EVENTS_VALUE -> delete(DeleteEvents.parseFrom(in));
                case EntryType.REPLACE_REMOTE_BLOCK_VALUE ->
                        replaceRemote(RecordRemoteBlock.parseFrom(in));
                default -> DecodedEntry.anonymous(recordRemote(RecordRemoteBlock.parseFrom(in)));
            };
        } catch (IOException | IllegalArgumentException invalid) {
            return malformed(
                    "malformed " + EntryType.forNumber(type) + ": " + IoErrors.describe(invalid));
        } catch (LynseException invalidName) {
            return DecodedEntry.anonymous(new StreamOperation.Malformed(invalidName.error()));
        }
    }

    private static DecodedEntry append(AppendEvents message, int type) {
        boolean withIds = type != EntryType.APPEND_EVENTS_VALUE;
        boolean withIdWindow = type == EntryType.APPEND_EVENTS_WITH_ID_WINDOW_VALUE;
        boolean withLabelSets =
                withIdWindow || type == EntryType.APPEND_EVENTS_WITH_LABEL_SETS_VALUE;
        boolean withLimit = withLabelSets || type == EntryType.APPEND_EVENTS_WITH_LIMIT_VALUE;
        boolean contentIds =
                withLimit
                        ? message.getContentIds()
                        : type == EntryType.APPEND_DISTINCT_EVENTS_VALUE;
        require(!withLimit || message.getStreamsMax() > 0, "streams_max must be positive");
        require(message.getArrivalMillis() >= 0, "arrival_millis is out of range");
        require(message.getBlockBytesMax() > 0, "block_bytes_max must be positive");
        require(message.getStreamsCount() > 0, "the entry has no events");
        var batches = new ArrayList<NamedBatch>();
        for (StreamBatch each : message.getStreamsList()) {
            String name = streamName(each.getStream());
            EventBatch batch = EventBatch.parse(each.getEvents().toByteArray());
            require(batch.count() > 0, "the batch of stream " + name + " has no events");
            require(
                    withLabelSets || !batch.hasLabelSets(),
                    "the entry type does not allow label sets");
            ByteBuffer ids = ByteBuffer.wrap(each.getIds().toByteArray());
            require(
                    ids.capacity() == 0
                            || (withIds && ids.capacity() == (long) batch.count() * EventId.BYTES),
                    "the ids of stream " + name + " do not match its events or the entry type");
            batches.add(new NamedBatch(name, batch, ids));
        }
        return new DecodedEntry(
                new StreamOperation.Append(
                        message.getArrivalMillis(),
                        message.getBlockBytesMax(),
                        batches,
                        contentIds ? IdKind.CONTENT : IdKind.GIVEN,
                        withIdWindow
                                ? new IdWindowSize(message.getIdsMax())
                                : IdWindowSize.ORIGINAL,
                        withLimit
                                ? new StreamLimit(message.getStreamsMax())
                                : StreamLimit.ORIGINAL),
                WriteId.of(message.getWriteId()),
                message.getRequestDigest());
    }

    private static DecodedEntry expire(ExpireBlocks message) {
        if (message.hasSettings()) {
            return DecodedEntry.anonymous(
                    new StreamOperation.RecordSettings(
                            LogSettingsWire.settings(message.getSettings())));
        }
        require(message.getArrivedBeforeMillis() >= 0, "arrived_before_millis is out of range");
        return DecodedEntry.anonymous(new StreamOperation.Expire(message.getArrivedBeforeMillis()));
    }

    private static DecodedEntry drop(DropStream message) {
        return new DecodedEntry(
                new StreamOperation.Drop(streamName(message.getStream())),
                WriteId.of(message.getWriteId()),
                0);
    }

    private static DecodedEntry applyRetention(ApplyRetention message) {
        return DecodedEntry.anonymous(
                message.hasSettings()
                        ? new StreamOperation.RecordSettings(
                                LogSettingsWire.settings(message.getSettings()))
                        : new StreamOperation.ExpireByRules(RetentionWire.expiry(message)));
    }

    private static DecodedEntry seal(SealBlocks message) {
        require(message.getOpenSinceMillis() >= 0, "open_since_millis is out of range");
        return DecodedEntry.anonymous(new StreamOperation.Seal(message.getOpenSinceMillis()));
    }

    private static DecodedEntry delete(DeleteEvents message) {
        require(message.getErasureLsn() >= 0, "erasure_lsn is out of range");
        require(message.getBlocksCount() > 0, "the entry has no events");
        var blocks = new HashMap<Long, StreamOperation.Delete.BlockEvents>();
        for (DeletedBlockEvents each : message.getBlocksList()) {
            require(each.getRawBytes() >= 0, "raw_bytes is out of range");
            var events =
                    new StreamOperation.Delete.BlockEvents(
                            SequenceSet.fromDeltas(
                                    each.getRunsList().stream()
                                            .mapToLong(Long::longValue)
                                            .toArray()),
                            each.getRawBytes(),
                            each.getEventHash());
            require(blocks.put(each.getFirstSequence(), events) == null, "a block is listed twice");
        }
        return new DecodedEntry(
                new StreamOperation.Delete(
                        streamName(message.getStream()), new Lsn(message.getErasureLsn()), blocks),
                WriteId.of(message.getWriteId()),
                0);
    }

    private static DecodedEntry replaceRemote(RecordRemoteBlock message) throws IOException {
        require(message.getDeletionLsn() > 0, "deletion_lsn is out of range");
        return DecodedEntry.anonymous(
                new StreamOperation.ReplaceRemote(
                        recordRemote(message), new Lsn(message.getDeletionLsn())));
    }

    private static StreamOperation.RecordRemote recordRemote(RecordRemoteBlock message)
            throws IOException {
        require(message.getSegmentsCount() > 0, "the entry has no segments");
        var objects = new ArrayList<SegmentObject>();
        for (UploadedSegment each : message.getSegmentsList()) {
            require(
                    each.getDescription().size() == SegmentDescription.ENCODED_BYTES,
                    "a segment description has the wrong length");
            SegmentDescription description =
                    SegmentDescription.readFrom(
                            new DataInputStream(each.getDescription().newInput()));
            require(
                    description.bytes() > 0
                            && description.chunks() > 0
                            && description.chunks() <= SEGMENT_CHUNKS_MAX,
                    "the size of a segment is out of range");
            objects.add(new SegmentObject(each.getKey(), description));
        }
        SummaryObject summary =
                message.getSummary().isEmpty()
                        ? null
                        : SummaryObject.readFrom(
                                new DataInputStream(message.getSummary().newInput()));
        return new StreamOperation.RecordRemote(
                streamName(message.getStream()), message.getFirstSequence(), objects, summary);
    }

    static RecordRemoteBlock encode(StreamOperation.RecordRemote operation) throws IOException {
        var message =
                RecordRemoteBlock.newBuilder()
                        .setStream(operation.stream())
                        .setFirstSequence(operation.firstSequence());
        for (SegmentObject object : operation.objects()) {
            ByteString.Output description = ByteString.newOutput();
            object.description().writeTo(new DataOutputStream(description));
            message.addSegmentsBuilder()
                    .setKey(object.key())
                    .setDescription(description.toByteString());
        }
        if (operation.summary() != null) {
            ByteString.Output summary = ByteString.newOutput();
            operation.summary().writeTo(new DataOutputStream(summary));
            message.setSummary(summary.toByteString());
        }
        return message.build();
    }

    private static String streamName(String name) {
        try {
            return Names.stream(name);
        } catch (LynseException invalid) {
            throw new LynseException(
                    LynseError.invalid(
                            "stream",
                            "a stream name must have 1 to 128 ASCII letters, digits, '.', '_' or"
                                    + " '-', and must not be '.' or contain '..'"),
                    invalid);
        }
    }

    private static void require(boolean condition, String reason) {
        if (!condition) throw new IllegalArgumentException(reason);
    }

    private static DecodedEntry malformed(String reason) {
        return DecodedEntry.anonymous(
                new StreamOperation.Malformed(LynseError.invalid("payload", reason)));
    }
}
