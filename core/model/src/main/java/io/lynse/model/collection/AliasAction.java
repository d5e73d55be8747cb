package io.lynse.model.collection;

/** One step of an {@link AliasChange}. An alias follows the naming rules of a collection. */
public sealed interface AliasAction {

    /** Creates an alias, or points an existing alias to another collection. */
    record Create(String alias, String collection) implements AliasAction {
        public Create {
            alias = Names.inAliasAction("alias_name", alias);
            collection = Names.inAliasAction("collection_name", collection);
        }
    }

    /** Deletes an alias. Has no effect if the alias does not exist. */
    record Delete(String alias) implements AliasAction {
        public Delete {
            alias = Names.inAliasAction("alias_name", alias);
        }
    }

    /** Gives an existing alias a name that is not in use. */
    record Rename(String alias, String newAlias) implements AliasAction {
        public Rename {
            alias = Names.inAliasAction("alias_name", alias);
            newAlias = Names.inAliasAction("new_alias_name", newAlias);
        }
    }
}
