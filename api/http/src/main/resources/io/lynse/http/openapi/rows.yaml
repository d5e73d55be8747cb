Writes:
  description: An acknowledged write is durable. A batch is atomic within one shard group.
  schemas:
    SparseVector:
      indices: {type: array, maxItems: 65536, items: {type: integer, minimum: 0, maximum: 4294967295}, example: [7]}
      values: {type: array, maxItems: 65536, items: number, example: [0.5]}
    KeyPath:
      description: One literal key, or the keys that lead through nested objects.
      anyOf: [string, {type: array, items: string, minItems: 1, maxItems: 64}]
  shared:
    - &attachments
      type: array
      nullable: true
      description: One object per id. A vector that is null is removed.
      items:
        named~: {type: object, description: A list of numbers for each field. A multivector is a list of such lists., additionalProperties: {type: array, nullable: true, items: any, minItems: 1}}
        sparse~: {type: object, nullable: true, properties: {indices: [integer], values: [number]}}
        named_sparse~: {type: object, additionalProperties: {type: object, nullable: true, properties: {indices: [integer], values: [number]}}}
        no_vector~: {type: boolean, description: Leaves the row without a main vector. Its element of vectors is ignored.}
      example: [{}]
    - &binary {<<: *collection, dim: *dimension, vector_encoding: {type: string, enum: [float32, f32, float16, f16, fp16], default: float32}}
    - &batchSize {type: integer, minimum: 1, maximum: $MAX_BATCH, example: 1}
    - &records {<<: *binary, n_vectors: *batchSize, ids_encoding: {type: string, enum: [raw, range], default: raw}, ids_start~: {type: integer, minimum: 0}}
  routes:
    POST /add: &add
      summary: Insert rows
      description: The arrays must have equal length. Without vectors, the server embeds the collection's embed_field.
      headers: *idempotent
      body: {<<: *collection, ids: Ids, vectors~: Vectors, fields~: {type: array, nullable: true, items: object|null, example: [{year: 2024}]}}
      params: {ids: [Id]}
    POST /upsert: {<<: *add, summary: Insert or replace rows}
    POST /replace:
      summary: Write complete rows, with optional conditions
      description: A row keeps nothing of its previous version. Rows that fail mode or where are skipped. Unknown keys are rejected. Without vectors, the server embeds the collection's embed_field.
      headers: *idempotent
      body:
        <<: *collection
        ids: Ids
        vectors~: Vectors
        fields~: {type: array, nullable: true, items: object, example: [{year: 2024}]}
        attachments~: *attachments
        mode: {type: string, enum: [upsert, insert, update], default: upsert}
        where~: WriteFilter
      params: {changed: integer}
    POST /update:
      summary: Change parts of existing rows
      description: Requires at least one change. Applies overwrite, then unset, then set. Unknown keys are rejected. A changed embed_field gives the rows a new vector.
      headers: *idempotent
      body:
        <<: *collection
        ids: Ids
        overwrite~: {type: object, nullable: true, description: Replaces all fields., example: {year: 2024}}
        unset~: {type: array, nullable: true, items: KeyPath, example: [draft]}
        set~: {type: object, nullable: true, description: The keys to add or replace., example: {year: 2025}}
        set_path~:
          description: The nested object that set changes, as a KeyPath.
          anyOf: [string|null, {type: array, items: string, minItems: 1, maxItems: 64}]
        changes~: {type: array, nullable: true, items: object, description: 'One object per id, with its own overwrite, unset, set and set_path. Cannot be combined with those keys.', example: [{set: {year: 2025}}]}
        vectors~: {type: array, nullable: true, items: Vector, minItems: 1, maxItems: $MAX_BATCH, example: [[1, 0]]}
        attachments~: *attachments
        where~: WriteFilter
      params: {changed: integer}
    POST /add_named_vectors:
      summary: Attach named vectors to existing rows
      headers: *idempotent
      body: {<<: *collection, field_name: FieldName, ids: Ids, vectors: Vectors}
      params: {field_name: string, ids: [Id]}
    POST /add_sparse_vectors:
      summary: Attach sparse vectors to existing rows
      headers: *idempotent
      body: {<<: *collection, ids: Ids, vectors: [SparseVector]}
      params: {ids: [Id]}
    POST /add_records_binary: &addRecords
      summary: Insert binary records
      description: The body has little-endian vectors, then one u64 id per row unless ids_encoding is range, then optional LDBF1 fields.
      headers: *idempotent
      query: *records
      consumes: *octets
      params: {ids~: [Id], n_vectors~: integer}
    POST /upsert_records_binary: {<<: *addRecords, summary: Insert or replace binary records}
    POST /add_binary_ids: &addIds {<<: *addRecords, query: {<<: *records, return_ids: *on}}
    POST /upsert_binary: {<<: *addIds, summary: Insert or replace binary records}
    POST /bulk_add_binary:
      <<: *addRecords
      summary: Insert binary vectors with generated ids
      description: The body has n_vectors * dim little-endian values.
      query: {<<: *binary, n_vectors: *batchSize, return_ids: *off}
    POST /delete:
      summary: Mark rows as deleted
      description: Requires ids, where or both. With both, deletes the given ids that match.
      headers: *idempotent
      body: {<<: *collection, ids~: Ids, where~: WriteFilter}
      params: {status: string, deleted~: integer}
    POST /restore: {summary: Undelete rows, headers: *idempotent, body: {<<: *collection, ids: Ids}, params: {status: string}}
    POST /compact: {summary: Remove deleted rows permanently, body: *collection, params: {vectors_removed: integer}}
    POST /erase:
      summary: Compact, and start to remove deleted and overwritten rows from all disks and the object store
      body: {<<: *collection, dropped~: boolean}
      params: {erasure_id: string, vectors_removed: integer}
    POST /erasure_status:
      summary: List the members, objects, backups and snapshots that can still have erased rows
      body: {<<: *collection, erasure_id~: string}
      params:
        {erasure_id: string, requested: string,
         state: {type: string, enum: [interrupted, erasing, copies_remain, awaiting_sweep, complete]},
         pending_members: [{group: string, node: string, error: string}], pending_objects: integer,
         backups: [string], snapshots: [string]}

Search:
  description: Hits are ordered best first, and ties are ordered by id.
  schemas:
    Coverage: {partial: boolean, groups: integer, responded: integer, missing: [{group: string, reason: string}]}
    Hits: &hits {ids: [Id], scores: [number|null], fields: [object|null]}
  shared:
    - &anySearch
      <<: *read
      where~: Filter
      offset: {type: integer, minimum: 0, maximum: $MAX_TOP_K, default: 0, description: The number of best hits to skip. The limit applies to its sum with k.}
      allow_partial: {<<: *off, description: Skips unavailable shard groups. The header X-Lynse-Partial names them.}
    - &topK {<<: *anySearch, k: {type: integer, minimum: 0, maximum: $MAX_TOP_K, default: 10}, return_fields: *off}
    - &dense {<<: *topK, nprobe: {type: integer, minimum: 0, default: 10, description: The minimum number of graph candidates or of IVF and SPANN lists.}}
    - &vectorField {type: string, default: default}
    - &single {<<: *dense, approx: *off, eps: {type: number, default: 0.0001}, vector_field: *vectorField}
    - &text {type: string, maxLength: 65536, example: red shoes}
    - &textFields {type: array, nullable: true, items: string, maxItems: 256}
    - &ranked {items: {<<: *hits, k: integer, index: string|null, fusion~: string}, coverage~: Coverage}
  routes:
    POST /search:
      summary: Find the nearest rows
      description: Requires either vector or, if the collection has an embed_field, query_text.
      body: {<<: *single, vector~: Vector, query_text~: string}
      params: {items: {<<: *hits, k: integer, vector_field: string}, coverage~: Coverage}
    POST /batch_search: {summary: Search with several vectors or texts, body: {<<: *dense, vectors~: Vectors, query_texts~: [string]}, params: {results: [Hits], coverage~: Coverage}}
    POST /search_range:
      summary: Find the rows within a threshold
      body:
        <<: *anySearch
        vector: Vector
        threshold: {type: number, example: 0.5, description: "The minimum inner product, or the maximum distance."}
        max_results: {type: integer, minimum: 0, maximum: $MAX_TOP_K, default: 1000}
      params: {result: {ids: [Id], distances: [number|null]}, coverage~: Coverage}
    POST /search_profile:
      summary: Search and report the cost
      body: {<<: *dense, vector: Vector}
      params:
        <<: *ranked
        profile:
          {index_path: string, total_vectors: integer|null, result_count: integer, filter_expression: string|null, filter_matches: integer|null,
           scanned_vectors: integer|null, unindexed_rows~: integer, missing_indexes~: [string], filter_us: integer, search_us: integer, total_us: integer}
    POST /bm25_search: {summary: Search text with BM25, alias: /text_search, body: {<<: *topK, text: *text, text_fields~: *textFields}, params: *ranked}
    POST /sparse_search:
      summary: Search sparse vectors by inner product
      body:
        <<: *topK
        vector: SparseVector
        idf: {type: boolean, default: false, description: Multiplies each query value by the inverse document frequency of its index in the collection.}
        idf_where~: {type: string, description: Selects the rows that IDF weights count.}
      params: *ranked
    POST /score_search:
      summary: Rank rows by examples, by MaxSim or by a formula
      description: Ranks the rows that match the filter, or only the given ids. The strategy determines which of query, positive, negative and examples apply.
      body:
        <<: *topK
        strategy: {type: string, enum: [nearest, best_score, sum_scores, discover, context, feedback, formula], default: nearest}
        exact: {type: boolean, default: true, description: "If false, an index may select the rows to score."}
        nprobe: {type: integer, minimum: 0, default: 0, description: The minimum number of index candidates or lists if exact is false.}
        query~: &anyVector {anyOf: [Vector, SparseVector, [Vector]], description: "A dense vector, a sparse vector, or a multivector as a list of dense vectors.", example: [1, 0]}
        positive~: [*anyVector]
        negative~: [*anyVector]
        examples~: [*anyVector]
        ratings~: [number]
        coefficients~: [number]
        formula~: {anyOf: [number, object], description: "A number, or an object with one operator and its options.", example: {field: price, default: 0}}
        scores~: {type: array, items: [number|null], description: "For each earlier search, one score or null per id."}
        vector_field: *vectorField
        idf: {type: boolean, default: false, description: Weights sparse vectors by inverse document frequency.}
        idf_where~: {type: string, description: Selects the rows that IDF weights count.}
        ids~: [Id]
      params: *ranked
    POST /distance_matrix:
      summary: Find the nearest neighbors within a random sample
      description: Rows and columns are positions in ids. A higher score is closer.
      body:
        <<: *read
        where~: Filter
        sample: {type: integer, minimum: 2, default: 10}
        k: {type: integer, minimum: 1, default: 3, description: The number of neighbors of each row.}
        vector_field: *vectorField
        sparse: {<<: *off, description: Compares sparse vectors.}
        idf: {<<: *off, description: Weights sparse vectors by inverse document frequency.}
      params: {items: {ids: [Id], rows: [integer], columns: [integer], scores: [number]}}
    POST /hybrid_search:
      summary: Fuse a vector search and a text search
      description: Requires vector, text or both. Without a vector, a collection with an embed_field embeds query_text. Each of text and query_text is the default of the other.
      body:
        <<: *dense
        vector~: Vector
        text~: *text
        query_text~: string
        text_fields~: *textFields
        vector_field: *vectorField
        fusion: {type: string, enum: [rrf, weighted], default: rrf}
        vector_weight: {type: number, default: 1}
        text_weight: {type: number, default: 1}
        rrf_k: {type: number, default: 60}
        candidate_limit~: {type: integer, minimum: 0, maximum: $MAX_TOP_K}
      params: *ranked
    POST /search_binary:
      summary: Search with a binary vector
      description: The response has a u32 count, u64 ids, f32 scores, a u32 length and the fields as JSON. Numbers are little-endian.
      query: {<<: [*single, *binary]}
      consumes: *octets
      produces: *octets
    POST /batch_search_binary:
      summary: Search with several binary vectors
      description: The response has a u32 query count, then one block per query as for /search_binary.
      query: {<<: [*dense, *binary], n_queries: *batchSize}
      consumes: *octets
      produces: *octets

Reads:
  description: Reads include deleted rows that have not been compacted, unless a route says otherwise.
  schemas:
    FieldsOrId: {anyOf: [object, Id]}
    Triple: {type: array, minItems: 3, maxItems: 3, items: [any], description: "The vectors, the ids and the fields, as three arrays of equal length."}
  shared:
    - &page
      <<: *read
      where~: Filter
      filter_ids~: [Id]
      include_deleted: *on
      include_attachments~: {type: boolean, example: false, description: Also returns each row's sparse and named vectors. Requires limit.}
      limit~: {type: integer, minimum: 1, maximum: $MAX_TOP_K, example: 100}
      cursor~: {type: string, nullable: true, description: The next_cursor of the previous page.}
    - &ends {<<: *read, n: {type: integer, minimum: 0, maximum: $MAX_TOP_K, default: 5}}
  routes:
    POST /query:
      summary: Read the fields of matching rows
      body: {<<: *page, return_ids_only: *off}
      params: {result: [FieldsOrId], attachments~: [object], next_cursor~: string|null}
    POST /query_vectors: {summary: Read matching rows with their vectors, body: *page, params: {result: Triple, attachments~: [object], next_cursor~: string|null}}
    POST /read_by_only_id: {summary: Read rows by id, body: {<<: *read, id: {anyOf: [Id, Ids]}}, params: {item: Triple}}
    POST /head: {summary: Read the first rows, body: *ends, params: {head: Triple}}
    POST /tail: {summary: Read the last rows, body: *ends, params: {tail: Triple}}
    GET /head_binary: &headBinary
      summary: Read the first rows in binary form
      description: The response has a u32 count, a u32 dimension, f32 vectors, u64 ids, a u32 length and the fields as JSON.
      query: *ends
      produces: *octets
    GET /tail_binary: {<<: *headBinary, summary: Read the last rows in binary form}
    POST /list_deleted_ids: {summary: List the deleted rows, body: *read, params: {ids: [Id]}}
    POST /count: {summary: Count matching rows, body: {<<: *read, where~: Filter, include_deleted: *off}, params: {count: integer}}
    POST /stats:
      summary: Read a collection's statistics
      body: *read
      params: {stats: {n_vectors: integer, n_live: integer, n_tombstoned: integer, dimension: integer, index_mode: string, max_id: integer}}
    POST /collection_shape: {summary: Read the row count and the dimension, body: *read, params: {shape: [integer]}}
    POST /list_fields: {summary: List the field names, body: *read, params: {fields: [string]}}
    POST /max_id: {summary: Read the highest id, body: *read, params: {max_id: integer}}
    POST /is_id_exists: {summary: Check whether a row exists, body: {<<: *read, id: Id}, params: {is_id_exists: boolean}}

Blobs:
  description: A blob is a byte string of at most 64 MiB that a collection stores under a key.
  schemas:
    BlobKey: {type: string, minLength: 1, maxLength: 1024, example: model}
  routes:
    POST /write_blob: {summary: Store a blob, query: {<<: *collection, key: BlobKey}, consumes: *octets, params: {written: boolean}}
    GET /read_blob:
      summary: Read a blob or a part of it
      query: {<<: *read, key: BlobKey, offset: {type: integer, minimum: 0, default: 0}, length~: {type: integer, minimum: 0}}
      produces: *octets
      otherResponses: {"204": {description: The blob is absent or empty.}}
    POST /list_blobs:
      summary: List the keys of the blobs
      body: {<<: *read, cursor~: {type: string, nullable: true, description: The next_cursor of the previous page.}}
      params: {keys: [string], next_cursor: string|null}
    POST /delete_blob: {summary: Delete a blob, body: {<<: *collection, key: BlobKey}, params: {deleted: boolean}}
