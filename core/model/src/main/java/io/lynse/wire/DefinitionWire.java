package io.lynse.wire;

import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.CollectionSwitch;
import io.lynse.model.collection.PropertyChange;
import io.lynse.model.index.IndexMode;
import io.lynse.wire.v1.ChangeProperties;
import io.lynse.wire.v1.CollectionProperty;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.DefineCollection;
import io.lynse.wire.v1.EndLoad;

import java.util.List;
import java.util.TreeMap;

/** Converts collection definitions and properties to and from protobuf. */
public final class DefinitionWire {

    private DefinitionWire() {}

    /** Returns the message without a collection id, so that the receiver assigns one. */
    public static DefineCollection message(CollectionName name, CollectionDefinition definition) {
        CollectionSpec spec = definition.spec();
        var create =
                CreateCollection.newBuilder()
                        .setDatabase(name.database())
                        .setCollection(name.storedCollection())
                        .setDimension(spec.dimension())
                        .setElementType(Wire.elementType(spec.elementType()))
                        .setIndexMode(definition.indexMode().text())
                        .setIndexParameters(IndexWire.message(definition.parameters()));
        if (spec.description() != null) create.setDescription(spec.description());
        return DefineCollection.newBuilder()
                .setCollection(create)
                .addAllVectorFields(
                        definition.vectorFields().stream().map(EntryWire::vectorField).toList())
                .addAllProperties(messages(CollectionProperties.of(definition.properties())))
                .setShards(spec.shards())
                .build();
    }

    public static CollectionName name(DefineCollection message) {
        return CollectionName.ofStored(
                message.getCollection().getDatabase(), message.getCollection().getCollection());
    }

    public static CollectionDefinition definition(DefineCollection message) {
        CreateCollection create = message.getCollection();
        IndexMode mode =
                IndexMode.parse(create.getIndexMode())
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "unknown index mode '" + create.getIndexMode() + "'"));
        return new CollectionDefinition(
                new CollectionSpec(
                        create.getDimension(),
                        Wire.elementType(create.getElementType()),
                        create.hasDescription() ? create.getDescription() : null,
                        message.getShards()),
                mode,
                IndexWire.parameters(mode, create.getIndexParameters()),
                message.getVectorFieldsList().stream().map(EntryWire::vectorField).toList(),
                properties(message.getPropertiesList()).values());
    }

    public static ChangeProperties message(CollectionId collection, PropertyChange change) {
        return ChangeProperties.newBuilder()
                .setCollectionId(collection.value())
                .addAllSet(messages(change.set()))
                .addAllRemove(change.remove())
                .build();
    }

    public static PropertyChange change(ChangeProperties message) {
        return new PropertyChange(properties(message.getSetList()), message.getRemoveList());
    }

    public static List<CollectionProperty> messages(CollectionProperties properties) {
        return properties.values().entrySet().stream()
                .map(each ->
                        CollectionProperty.newBuilder()
                                .setKey(each.getKey())
                                .setValue(each.getValue())
                                .build())
                .toList();
    }

    public static CollectionProperties properties(List<CollectionProperty> messages) {
        var values = new TreeMap<String, String>();
        messages.forEach(each -> values.put(each.getKey(), each.getValue()));
        return new CollectionProperties(values);
    }

    public static EndLoad message(CollectionSwitch change) {
        CollectionId replaced = change.replaced();
        return EndLoad.newBuilder()
                .setCollectionId(change.loaded().value())
                .setReplacedId(replaced == null ? 0 : replaced.value())
                .build();
    }

    public static CollectionSwitch collectionSwitch(EndLoad message) {
        return new CollectionSwitch(
                new CollectionId(message.getCollectionId()),
                message.getReplacedId() == 0 ? null : new CollectionId(message.getReplacedId()));
    }
}
