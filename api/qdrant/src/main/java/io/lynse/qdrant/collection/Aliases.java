package io.lynse.qdrant.collection;

import io.lynse.backend.Backend;
import io.lynse.http.route.RouteContext;
import io.lynse.model.collection.AliasAction;
import io.lynse.model.collection.AliasChange;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.model.QdrantErrors;
import io.qdrant.client.grpc.Collections.AliasOperations;
import io.qdrant.client.grpc.Collections.ChangeAliases;
import io.qdrant.client.grpc.Collections.CollectionOperationResponse;
import io.qdrant.client.grpc.Collections.ListAliasesResponse;
import io.qdrant.client.grpc.Collections.ListCollectionAliasesRequest;

import java.util.List;
import java.util.function.Predicate;

/** Lists and changes aliases. */
public final class Aliases {
    private final Backend backend;
    private final RouteContext context;
    private final Schemas schemas;

    public Aliases(Backend backend, RouteContext context, Schemas schemas) {
        this.backend = backend;
        this.context = context;
        this.schemas = schemas;
    }

    public ListAliasesResponse list(Call call) {
        return list(_ -> true, call);
    }

    public ListAliasesResponse listOf(ListCollectionAliasesRequest request, Call call) {
        return list(
                schemas.load(request.getCollectionName(), call).name().collection()::equals, call);
    }

    private ListAliasesResponse list(Predicate<String> ofCollection, Call call) {
        ListAliasesResponse.Builder response = ListAliasesResponse.newBuilder();
        if (!backend.catalog().databaseExists(call.database())) return response.build();
        backend.catalog()
                .listAliases(call.database())
                .forEach((alias, collection) -> {
                    if (ofCollection.test(collection))
                        response.addAliasesBuilder()
                                .setAliasName(alias)
                                .setCollectionName(collection);
                });
        return response.build();
    }

    /** Applies all actions atomically. */
    public CollectionOperationResponse change(ChangeAliases request, Call call) {
        List<AliasAction> actions = request.getActionsList().stream().map(Aliases::action).toList();
        if (!actions.isEmpty()) {
            backend.catalog()
                    .changeAliases(new AliasChange(call.database(), actions), call.deadline());
            context.audit("change_aliases", call.database(), null);
        }
        return CollectionChanges.result(true);
    }

    /** The engine would trim the name, which then is another name in Qdrant. */
    private static String exact(String field, String name) {
        if (name.equals(name.strip())) return name;
        throw QdrantErrors.validation(field, "a name cannot start or end with whitespace");
    }

    private static AliasAction action(AliasOperations action) {
        return switch (action.getActionCase()) {
            case CREATE_ALIAS ->
                    new AliasAction.Create(
                            exact("alias_name", action.getCreateAlias().getAliasName()),
                            exact("collection_name", action.getCreateAlias().getCollectionName()));
            case RENAME_ALIAS ->
                    new AliasAction.Rename(
                            exact("old_alias_name", action.getRenameAlias().getOldAliasName()),
                            exact("new_alias_name", action.getRenameAlias().getNewAliasName()));
            case DELETE_ALIAS ->
                    new AliasAction.Delete(
                            exact("alias_name", action.getDeleteAlias().getAliasName()));
            case ACTION_NOT_SET -> throw QdrantErrors.wrongInput("actions: an action is empty");
        };
    }
}
