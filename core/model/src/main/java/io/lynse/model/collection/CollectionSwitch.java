package io.lynse.model.collection;

import io.lynse.error.LynseError;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.Optional;

/**
 * Gives a hidden collection its visible name, and the aliases of the collection that it replaces.
 *
 * @param replaced the {@link CollectionInfo#id} that must have the name, or null if the name must
 *     be free
 */
public record CollectionSwitch(CollectionId loaded, @Nullable CollectionId replaced) {

    /**
     * Returns why the switch must not happen.
     *
     * @param current the collection that has the visible name, or null
     */
    public Optional<LynseError> validationError(
            CollectionName visible, @Nullable CollectionId current, boolean nameIsAlias) {
        if (nameIsAlias) return Optional.of(AliasChange.nameIsAlias(visible));
        if (Objects.equals(current, replaced)) return Optional.empty();
        return Optional.of(
                new LynseError.Conflict(
                        "another request has created or deleted the collection " + visible));
    }
}
