package io.lynse.http.codec;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.change.FieldChange;
import io.lynse.model.change.KeyPath;
import io.lynse.model.field.Fields;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Collects the members of a JSON object that change the fields of a row. */
public final class FieldUpdate {
    static final List<String> MEMBERS = List.of("overwrite", "unset", "set", "set_path");

    private @Nullable Fields overwrite;
    private @Nullable List<KeyPath> unset;
    private @Nullable Fields set;
    private @Nullable KeyPath setPath;

    /** Reads the current value. Returns false, and reads nothing, if the member is another one. */
    public boolean read(String member, JsonReader json) {
        switch (member) {
            case "overwrite" -> overwrite = json.isNull() ? null : json.fieldObject();
            case "unset" -> unset = json.isNull() ? null : json.keyPaths();
            case "set" -> set = json.isNull() ? null : json.fieldObject();
            case "set_path" -> setPath = json.isNull() ? null : json.keyPath();
            default -> {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the changes in the order in which they apply.
     *
     * @param prefix the place of the object in the request, for an error
     */
    public List<FieldChange> changes(String prefix) {
        if (setPath != null && set == null) {
            throw new LynseException(
                    LynseError.invalid(prefix + "set_path", prefix + "set_path requires set"));
        }
        var changes = new ArrayList<FieldChange>();
        if (overwrite != null) changes.add(new FieldChange.Overwrite(overwrite));
        if (unset != null) unset.forEach(path -> changes.add(new FieldChange.Remove(path)));
        if (set != null) {
            changes.add(new FieldChange.Set(setPath == null ? KeyPath.ROOT : setPath, set));
        }
        return changes;
    }
}
