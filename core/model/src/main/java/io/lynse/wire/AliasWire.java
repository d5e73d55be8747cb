package io.lynse.wire;

import io.lynse.model.collection.AliasAction;
import io.lynse.model.collection.AliasChange;
import io.lynse.wire.v1.ChangeAliases;

/** Converts an {@link AliasChange} to and from protobuf. */
public final class AliasWire {

    private AliasWire() {}

    public static ChangeAliases message(AliasChange change) {
        var out = ChangeAliases.newBuilder().setDatabase(change.database());
        for (AliasAction action : change.actions()) {
            var each = out.addActionsBuilder();
            switch (action) {
                case AliasAction.Create(String alias, String collection) ->
                        each.setAlias(alias).setPointTo(collection);
                case AliasAction.Delete(String alias) -> each.setAlias(alias).setDelete(true);
                case AliasAction.Rename(String alias, String newAlias) ->
                        each.setAlias(alias).setRenameTo(newAlias);
            }
        }
        return out.build();
    }

    public static AliasChange change(ChangeAliases message) {
        return new AliasChange(
                message.getDatabase(),
                message.getActionsList().stream().map(AliasWire::action).toList());
    }

    private static AliasAction action(ChangeAliases.Action message) {
        return switch (message.getKindCase()) {
            case POINT_TO -> new AliasAction.Create(message.getAlias(), message.getPointTo());
            case DELETE -> new AliasAction.Delete(message.getAlias());
            case RENAME_TO -> new AliasAction.Rename(message.getAlias(), message.getRenameTo());
            case KIND_NOT_SET -> throw new IllegalArgumentException("unknown alias action");
        };
    }
}
