package io.lynse.query.execution;

import io.lynse.query.api.QueryException;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.source.BlockSummary;
import io.lynse.query.source.LostBlock;
import io.lynse.query.source.StreamSummary;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Encodes the responses of a shard. The first byte is 0 for success, and the content follows. For a
 * QueryException, the first byte is 1, and the name of the code, the message and the suggestion
 * follow. If the shard has skipped lost blocks, the byte 2 and their list precede the response.
 */
final class ShardResponse {
    private static final int FAILURE = 1;
    private static final int PARTIAL = 2;

    private ShardResponse() {}

    static ValueOutput success() {
        return new ValueOutput().writeBoolean(false);
    }

    static byte[] failure(QueryException failure) {
        return new ValueOutput()
                .writeBoolean(true)
                .writeString(failure.code().name())
                .writeString(String.valueOf(failure.getMessage()))
                .writeValue(failure.suggestion())
                .take();
    }

    static byte[] partial(List<LostBlock> skipped, byte[] response) {
        ValueOutput out = new ValueOutput().writeByte(PARTIAL).writeLong(skipped.size());
        for (LostBlock block : skipped) {
            out.writeString(block.stream()).writeLong(block.firstSequence());
            out.writeLong(block.events()).writeLong(block.minTimeNanos());
            out.writeLong(block.maxTimeNanos()).writeString(block.object());
        }
        return out.append(response).take();
    }

    static boolean isFailure(byte[] response) {
        return response.length > 0 && response[0] == FAILURE;
    }

    static boolean isPartial(byte[] response) {
        return response[0] == PARTIAL;
    }

    /** Opens the response to a {@link PartialRequest}, and reports the blocks that it lacks. */
    static ValueInput open(byte[] response, Consumer<LostBlock> onSkipped) {
        if (!isPartial(response)) return open(response);
        var in = new ValueInput(response);
        in.readByte();
        for (int left = in.readCount(); left > 0; left--) {
            onSkipped.accept(
                    new LostBlock(
                            in.readString(),
                            in.readLong(),
                            in.readLong(),
                            in.readLong(),
                            in.readLong(),
                            in.readString()));
        }
        return content(in);
    }

    /** Returns the content of a response that is not empty, or throws its QueryException. */
    static ValueInput open(byte[] response) {
        return content(new ValueInput(response));
    }

    private static ValueInput content(ValueInput in) {
        if (!in.readBoolean()) return in;
        throw new QueryException(
                QueryException.Code.valueOf(in.readString()),
                in.readString(),
                (String) in.readNullableValue());
    }

    static byte[] streams(List<StreamSummary> streams) {
        ValueOutput out = success().writeLong(streams.size());
        for (StreamSummary stream : streams) {
            out.writeString(stream.name()).writeLong(stream.events());
            out.writeLong(stream.bufferedEvents()).writeLong(stream.rawBytes());
            out.writeLong(stream.storedBytes()).writeLong(stream.blocks());
            out.writeLong(stream.segments()).writeLong(stream.minTimeNanos());
            out.writeLong(stream.maxTimeNanos()).writeLong(stream.oldestArrivalMillis());
        }
        // Releases up to 0.6.0 neither send nor read this last part.
        streams.forEach(stream -> out.writeLong(stream.bufferedBytes()));
        return out.take();
    }

    static byte[] blocks(List<BlockSummary> blocks) {
        ValueOutput out = success().writeLong(blocks.size());
        for (BlockSummary block : blocks) {
            out.writeString(block.stream()).writeLong(block.firstSequence());
            out.writeLong(block.firstArrivalMillis()).writeLong(block.lastArrivalMillis());
            out.writeBoolean(block.sealed()).writeLong(block.events());
            out.writeLong(block.rawBytes()).writeLong(block.storedBytes());
        }
        return out.take();
    }

    static List<BlockSummary> readBlocks(ValueInput in) {
        var blocks = new ArrayList<BlockSummary>();
        for (int left = in.readCount(); left > 0; left--) {
            blocks.add(
                    new BlockSummary(
                            in.readString(),
                            in.readLong(),
                            in.readLong(),
                            in.readLong(),
                            in.readBoolean(),
                            in.readLong(),
                            in.readLong(),
                            in.readLong()));
        }
        return blocks;
    }

    static List<StreamSummary> readStreams(ValueInput in) {
        var streams = new ArrayList<StreamSummary>();
        for (int left = in.readCount(); left > 0; left--) {
            streams.add(
                    new StreamSummary(
                            in.readString(),
                            in.readLong(),
                            in.readLong(),
                            in.readLong(),
                            in.readLong(),
                            in.readInt(),
                            in.readInt(),
                            in.readLong(),
                            in.readLong(),
                            in.readLong()));
        }
        if (in.position() < in.length())
            streams.replaceAll(stream -> stream.withBufferedBytes(in.readLong()));
        return streams;
    }
}
