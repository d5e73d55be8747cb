package io.lynse.shard.entry;

import io.lynse.engine.apply.EntryDecoder;
import io.lynse.engine.apply.VectorOperation.AbandonLoad;
import io.lynse.engine.apply.VectorOperation.AttachVectors;
import io.lynse.engine.apply.VectorOperation.ChangeAliases;
import io.lynse.engine.apply.VectorOperation.ChangeProperties;
import io.lynse.engine.apply.VectorOperation.ChangeRows;
import io.lynse.engine.apply.VectorOperation.ChangeSavedObject;
import io.lynse.engine.apply.VectorOperation.ClaimKey;
import io.lynse.engine.apply.VectorOperation.Compact;
import io.lynse.engine.apply.VectorOperation.ComputeChecksum;
import io.lynse.engine.apply.VectorOperation.CopyBlobs;
import io.lynse.engine.apply.VectorOperation.CopyRows;
import io.lynse.engine.apply.VectorOperation.CreateCollection;
import io.lynse.engine.apply.VectorOperation.CreateDatabase;
import io.lynse.engine.apply.VectorOperation.DefineCollection;
import io.lynse.engine.apply.VectorOperation.DefineVectorField;
import io.lynse.engine.apply.VectorOperation.DeleteBlob;
import io.lynse.engine.apply.VectorOperation.DeleteMatching;
import io.lynse.engine.apply.VectorOperation.DropCollection;
import io.lynse.engine.apply.VectorOperation.DropDatabase;
import io.lynse.engine.apply.VectorOperation.EraseRows;
import io.lynse.engine.apply.VectorOperation.Malformed;
import io.lynse.engine.apply.VectorOperation.MarkRows;
import io.lynse.engine.apply.VectorOperation.PurgeVectors;
import io.lynse.engine.apply.VectorOperation.RemoveVectors;
import io.lynse.engine.apply.VectorOperation.SetAccess;
import io.lynse.engine.apply.VectorOperation.SwitchCollection;
import io.lynse.engine.apply.VectorOperation.UpdateCollection;
import io.lynse.engine.apply.VectorOperation.WriteBlob;
import io.lynse.engine.apply.VectorOperation.WriteRows;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.change.RowChange;
import io.lynse.model.collection.Names;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.WriteKind;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.storage.entry.WriteId;
import io.lynse.streams.StreamEntries;
import io.lynse.streams.StreamOperation;
import io.lynse.wire.v1.EntryType;

/**
 * Validates an entry before it is appended. Every logged entry is applied on each replica and
 * replayed after a restart, so it must be decodable and must already contain its write id and
 * timestamp. Checks that depend on stored rows, such as whether an id exists or the dimension
 * matches, run when the entry is applied.
 */
public final class EntryValidator {

    private EntryValidator() {}

    /**
     * Parses and validates an entry. This is the only place where its bytes are parsed.
     *
     * @throws LynseException InvalidArgument that names the invalid field
     */
    public static ParsedEntry parse(EncodedEntry entry) {
        if (entry.version() != EncodedEntry.VERSION) {
            throw invalid(
                    "entry_version",
                    "entry version " + entry.version() + " is not supported by this node");
        }
        EntryType type = EntryType.forNumber(entry.type());
        if (type == null || type == EntryType.ENTRY_TYPE_UNSPECIFIED) {
            throw invalid(
                    "entry_type", "entry type " + entry.type() + " is not supported by this node");
        }
        if (StreamEntries.supports(entry.type(), entry.version())) {
            var parsed = StreamEntries.parse(entry.type(), entry.version(), entry.payload());
            validateStreamEntry(parsed);
            return parsed;
        }
        var parsed = EntryDecoder.parse(entry.type(), entry.version(), entry.payload());
        validateVectorEntry(parsed);
        return parsed;
    }

    /**
     * Applies the additional rule for an entry of a shard group.
     *
     * @throws LynseException InvalidArgument if the entry creates a collection without an id
     */
    static void requireReplicable(ParsedEntry parsed) {
        // A standalone node may generate the id, but the members of a group could each choose a
        // different one.
        if (parsed.decoded().entry() instanceof CreateCollection create && create.id() == null) {
            throw invalid("collection_id", "a collection id is required");
        }
    }

    private static void validateStreamEntry(ParsedEntry parsed) {
        switch ((StreamOperation) parsed.decoded().entry()) {
            case StreamOperation.Malformed(var error) -> throw new LynseException(error);
            case StreamOperation.Append _, StreamOperation.Drop _, StreamOperation.Delete _ ->
                    requireWriteId(parsed.decoded().writeId());
            case StreamOperation.Expire _,
                    StreamOperation.ExpireByRules _,
                    StreamOperation.RecordSettings _,
                    StreamOperation.RecordRemote _,
                    StreamOperation.ReplaceRemote _,
                    StreamOperation.Seal _ -> {}
        }
    }

    private static void validateVectorEntry(ParsedEntry parsed) {
        WriteId writeId = parsed.decoded().writeId();
        switch (io.lynse.engine.apply.VectorOperation.of(parsed.decoded().entry())) {
            case Malformed(var error) -> throw new LynseException(error);
            case WriteRows(_, RowBatch batch, long clock) -> {
                requireWriteId(writeId);
                requireClock(clock);
                if (batch.count() == 0) throw invalid("vectors", "vectors cannot be empty");
                if (batch.ids() == null && batch.kind() == WriteKind.UPSERT) {
                    throw invalid("ids", "an upsert requires ids");
                }
            }
            case MarkRows _,
                    ClaimKey _,
                    AttachVectors _,
                    WriteBlob _,
                    DeleteBlob _,
                    CopyRows _,
                    CopyBlobs _,
                    ChangeSavedObject _ ->
                    requireWriteId(writeId);
            // EntryWriter has the engine check a filter, which can take long.
            case DeleteMatching _ -> requireWriteId(writeId);
            case ChangeRows(_, RowChange change, long clock) -> {
                requireWriteId(writeId);
                if (!(change instanceof RowChange.Patch)) requireClock(clock);
            }
            case ComputeChecksum _ ->
                    throw invalid("entry_type", "only the primary may append a checksum entry");
            case DropDatabase(String database, _) -> Names.database(database);
            case CreateDatabase _,
                    CreateCollection _,
                    DropCollection _,
                    UpdateCollection _,
                    ChangeAliases _,
                    DefineCollection _,
                    ChangeProperties _,
                    RemoveVectors _,
                    PurgeVectors _,
                    EraseRows _,
                    DefineVectorField _,
                    SetAccess _,
                    SwitchCollection _,
                    AbandonLoad _,
                    Compact _ -> {}
        }
    }

    private static void requireClock(long clock) {
        if (clock <= 0) {
            throw invalid(
                    "stamps", "a write must carry the clock value of the server that accepted it");
        }
    }

    private static void requireWriteId(WriteId writeId) {
        if (writeId.equals(WriteId.NONE)) {
            throw invalid("write_id", "a write id must have 16 bytes and must not be all zeros");
        }
    }

    private static LynseException invalid(String field, String reason) {
        return new LynseException(LynseError.invalid(field, reason));
    }
}
