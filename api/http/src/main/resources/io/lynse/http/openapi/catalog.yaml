Databases:
  description: A database is a named set of collections.
  routes:
    GET /list_databases: {summary: List the databases, params: {databases: [string]}}
    POST /create_database: {summary: Create a database unless it exists, body: {<<: *database, drop_if_exists: *off}, params: *database}
    POST /drop_database: {summary: Drop a database and its collections, alias: /delete_database, body: *database, params: {database_name: string}}
    POST /database_exists: {summary: Check whether a database exists, body: *database, params: {exists: boolean}}
    POST /show_collections: {summary: List the collections, body: *database, params: {collections: [string]}}
    POST /show_collections_details:
      summary: Describe the collections
      body: *database
      params:
        collections:
          type: object
          additionalProperties: {name: string, dim: integer, dtypes: string, shape~: [integer], description~: string, index_mode~: string, unavailable~: string}

Collections:
  description: A collection stores rows. A row has an id, a vector and JSON fields.
  schemas:
    ElementType: {type: string, enum: [float32, f32, float16, f16], default: float32}
    CollectionConfig:
      {dim: integer, dtypes: string, description~: string|null, chunk_size: integer, bucket_count~: integer,
       bucket_to_group~: any, next_id~: integer, integer_id_routing~: string|null,
       properties~: {type: object, additionalProperties: string}}
  routes:
    POST /required_collection:
      summary: Open or create a collection
      body:
        <<: *collection
        dim: {type: integer, minimum: 0, maximum: 16384, default: 0, example: 2, description: "If 0, the first write sets the dimension."}
        dtypes~: ElementType
        description~: string|null
        shards~: {type: integer, nullable: true, minimum: 1, example: 1, description: "The number of shard groups of a new collection, at most the number of groups, or 12 in a cluster that adds groups. A standalone node has one."}
        auto_compact~: {type: boolean, nullable: true, example: false, description: "Turns the automatic removal of deleted rows on or off, also for an existing collection."}
        language~: {type: string, nullable: true, description: "The language for stemming and stop words, such as english. An empty string removes this option, and each of the next three."}
        embed_field~: {type: string, nullable: true, description: "The text field from which the server computes vectors."}
        embedding_model~: {type: string, nullable: true, description: "The model of the collection's vectors. With embed_field, the default is the server's model."}
        expire_field~: {type: string, nullable: true, description: "The time field that determines when a row expires."}
        expire_after~: {type: string, minLength: 1, description: "The duration from that time until the row expires, such as 30d. An empty expire_field removes it."}
        properties~: {type: object, nullable: true, additionalProperties: {type: string}, example: {owner: search-team}, description: "Sets these properties, and keeps the others."}
        drop_if_exists: *off
      params: {<<: *collection, config~: CollectionConfig, expiring_rows~: integer|null}
    POST /drop_collection: {summary: Drop a collection, body: *collection, params: {database_name: string, collection_name: string}}
    POST /is_collection_exists: {summary: Check whether a collection exists, body: *collection, params: {exists: boolean}}
    POST /get_collection_config: {summary: Read a collection's settings, body: *collection, params: {config: CollectionConfig}}
    POST /update_description:
      summary: Change a collection's description
      alias: /update_collection_description
      body: {<<: *collection, description: string}
      params: {description: string|null}
    POST /get_collection_path:
      summary: Locate a collection's files
      body: *collection
      params: {collection_path: string|null, shards~: [{group: string, uri: string|null, collection_path: string|null}]}
    POST /checkpoint: {summary: Write a checkpoint, body: *collection, params: *collection}
    POST /commit:
      summary: Check that the collection exists
      description: &durable Every acknowledged write is already durable.
      body: *collection
      params: {status: string, result: *collection}
    POST /flush: {summary: Check that the collection exists, description: *durable, alias: /close_collection, body: *collection, params: *collection}

Aliases:
  description: An alias is another name for a collection. Data routes accept it as collection_name.
  routes:
    POST /list_aliases:
      summary: List the aliases, each with its collection
      body: *database
      params: {aliases: {type: object, additionalProperties: string}}
    POST /change_aliases:
      summary: Create, switch, rename or delete aliases atomically
      description: Takes 1 to 100 actions, which apply in order. A create needs collection_name, and a rename needs new_alias_name.
      body:
        <<: *database
        actions: [{action: {type: string, enum: [create, delete, rename], example: delete}, alias_name: {type: string, example: current}, collection_name~: string, new_alias_name~: string}]
      params: *database

Indexes:
  description: Metrics, indexes and named vector fields.
  schemas:
    FieldName: {type: string, pattern: "^[A-Za-z0-9_-]{1,128}$", example: image}
    VectorField: {name: string, dimension: integer, dtypes: string, index_mode: string|null, metric: string, multivector~: boolean, params~: object}
  routes:
    POST /build_index:
      summary: Set the metric and build the index
      description: The HNSW and DISKANN modes build a graph. IVF, SPANN and the quantized FLAT modes search compact codes. A FLAT mode without a suffix is exact.
      body: &index
        <<: *collection
        index_mode: {type: string, default: FLAT-IP, example: HNSW-L2}
        params~:
          m: {type: integer, minimum: 1, maximum: 512, default: 16}
          ef_construction: {type: integer, minimum: 1, maximum: 3200, default: 128}
          ef_search: {type: integer, minimum: 1, default: 64}
          on_disk: {type: boolean, default: false}
        n_clusters~: integer|null
      params: &built {index_mode: string|null, params~: any, n_clusters~: integer|null}
    POST /remove_index: {summary: Return to exact inner-product search, body: *collection, params: *collection}
    POST /index_mode: {summary: Read the index mode, body: *collection, params: {index_mode: string|null}}
    POST /create_vector_field:
      summary: Create a named vector field
      description: A collection has at most 64 named fields.
      body: {<<: *collection, field_name: FieldName, dim: *dimension, metric~: {type: string, nullable: true, example: ip}, index_mode~: string|null, dtypes~: ElementType, multivector~: boolean}
      params: {field: VectorField}
    POST /remove_vector_field:
      summary: Remove a vector from all rows
      description: The name `default` is the main vector. A removed name cannot be used again.
      body: {<<: *collection, field_name: {type: string, minLength: 1, example: image}, sparse~: boolean}
      params: {field_name: string}
    POST /list_indexes:
      summary: List the vectors and indexes with their states and sizes
      description: The numbers omit the missing_groups. qdrant_port is set if the Qdrant-compatible REST API serves the collection.
      body: *collection
      params:
        indexes:
          - {kind: string, name: string, dim: integer|null, vectors: integer|null, vector_bytes: integer|null, estimated: boolean,
             index_mode: string|null, state: {type: string, enum: [failed, building, ready, on_demand, exact]},
             indexed_rows: integer, index_bytes: integer}
        missing_groups: [string]
        qdrant_port: integer|null
    POST /list_vector_fields: {summary: List the vector fields, body: {<<: *collection, include_params~: boolean}, params: {fields: [VectorField]}}
    POST /build_vector_field_index:
      summary: Set the index mode of a vector field
      body: {<<: *index, field_name: FieldName}
      params: {<<: *built, field_name: string}
    POST /remove_vector_field_index:
      summary: Remove the index of a vector field
      body: {<<: *collection, field_name: FieldName}
      params: {field_name: string}

Snapshots:
  description: Copies of data in a directory on the server.
  schemas:
    ServerPath: {type: string, minLength: 1, description: A path below --snapshot-root., example: nightly}
  routes:
    POST /snapshot_collection: {summary: Snapshot a collection, body: &snapshot {<<: *collection, snapshot_path: ServerPath}, params: *snapshot}
    POST /restore_collection: {summary: Restore a collection, body: {<<: *snapshot, overwrite: *off}, params: *snapshot}
    POST /export_collection: {summary: Export a collection, body: &export {<<: *collection, export_path: ServerPath}, params: *export}
    POST /import_collection: {summary: Import a collection, body: {<<: *export, overwrite: *off}, params: *export}
    POST /snapshot_database: {summary: Snapshot a database, body: &databaseSnapshot {<<: *database, snapshot_path: ServerPath}, params: {<<: *databaseSnapshot, omitted_aliases~: [string]}}
    POST /restore_database: {summary: Restore a database, body: {<<: *databaseSnapshot, overwrite: *off}, params: *databaseSnapshot}
