package io.lynse.shard.entry;

import io.lynse.engine.apply.Entry.ClaimKey;
import io.lynse.engine.apply.Entry.Compact;
import io.lynse.engine.apply.Entry.CreateCollection;
import io.lynse.engine.apply.Entry.CreateDatabase;
import io.lynse.engine.apply.Entry.DropCollection;
import io.lynse.engine.apply.Entry.DropDatabase;
import io.lynse.engine.apply.Entry.Malformed;
import io.lynse.engine.apply.Entry.MarkRows;
import io.lynse.engine.apply.Entry.SumRows;
import io.lynse.engine.apply.Entry.UpdateCollection;
import io.lynse.engine.apply.Entry.WriteRows;
import io.lynse.engine.apply.EntryDecoder;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.Names;
import io.lynse.model.RowBatch;
import io.lynse.model.WriteKind;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.storage.entry.WriteId;
import io.lynse.wire.v1.EntryType;

/**
 * Validates an entry before it is appended. Every logged entry is applied on each replica and replayed after a restart,
 * so it must be decodable and must already contain its write id and timestamp. Checks that depend on stored rows, such
 * as whether an id exists or the dimension matches, run when the entry is applied.
 */
public final class EntryCheck {

    private EntryCheck() {}

    /**
     * Parses and validates an entry. This is the only place where its bytes are parsed.
     *
     * @throws LynseException InvalidArgument that names the invalid field
     */
    public static ParsedEntry parsed(EncodedEntry entry) {
        if (entry.version() != EncodedEntry.VERSION) {
            throw refused("entry_version", "entry version " + entry.version() + " is not supported by this node");
        }
        EntryType type = EntryType.forNumber(entry.type());
        if (type == null || type == EntryType.ENTRY_TYPE_UNSPECIFIED) {
            throw refused("entry_type", "entry type " + entry.type() + " is not supported by this node");
        }
        var parsed = EntryDecoder.parse(entry.type(), entry.version(), entry.payload());
        check(parsed);
        return parsed;
    }

    /**
     * Applies the additional rule for an entry of a shard group.
     * @throws LynseException InvalidArgument if the entry creates a collection without an id
     */
    static void requireReplicable(ParsedEntry parsed) {
        // A standalone node may generate the id, but the members of a group could each choose a different one.
        if (parsed.decoded().entry() instanceof CreateCollection create && create.id() == null) {
            throw refused("collection_id", "a collection id is required");
        }
    }

    private static void check(ParsedEntry parsed) {
        WriteId writeId = parsed.decoded().writeId();
        switch (io.lynse.engine.apply.Entry.of(parsed.decoded().entry())) {
            case Malformed(var error) -> throw new LynseException(error);
            case WriteRows(_, RowBatch batch, long clock) -> {
                require(writeId);
                if (clock <= 0) throw refused("stamps", "a write must carry the clock value of the server that accepted it");
                if (batch.count() == 0) throw refused("vectors", "vectors cannot be empty");
                if (batch.ids() == null && batch.kind() == WriteKind.UPSERT) throw refused("ids", "an upsert requires ids");
            }
            case MarkRows _, ClaimKey _ -> require(writeId);
            case SumRows _ -> throw refused("entry_type", "only the primary may append a checksum entry");
            case DropDatabase(String database, _) -> Names.database(database);
            case CreateDatabase _, CreateCollection _, DropCollection _, UpdateCollection _, Compact _ -> {}
        }
    }

    private static void require(WriteId writeId) {
        if (writeId.equals(WriteId.NONE)) throw refused("write_id", "a write id must have 16 bytes and must not be all zeros");
    }

    private static LynseException refused(String field, String reason) {
        return new LynseException(LynseError.invalid(field, reason));
    }
}
