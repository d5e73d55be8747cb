# The parts of the document that belong to no subject. OpenApiDocument describes the notation.
document:
  openapi: 3.0.3
  info:
    title: LynseDB HTTP API
    version: "$VERSION"
    description: >-
      The vector, log and operator routes of this Lynse server. The batch and result limits are those of its
      configuration. Every route accepts a body with Content-Encoding gzip, zstd, deflate, snappy or lz4.
      The x-required-role of a route is the role
      that its API key needs: read, write, admin, monitor (which read includes), any (every valid key) or public (no key). Creating a database or a
      collection also needs admin, and deleting by filter also needs read.
  components:
    securitySchemes:
      bearer: {type: http, scheme: bearer, description: The API key or an OIDC access token.}
      basic: {type: http, scheme: basic, description: The API key is the password. The user name is ignored.}

errors:
  statuses:
    "400": The request is malformed, or a value is invalid or exceeds a limit.
    "401": The API key is missing or wrong.
    "403": The API key lacks the role that the request requires.
    "404": The object that the request names does not exist.
    "409": The current state does not allow the request.
    "413": The request or its result is too large.
    "429": A memory budget or a queue is full. Retry after the seconds in Retry-After.
    "503": The server cannot serve the request. Retry after the seconds in Retry-After.
    "504": The request timed out. A write may have been applied.
    default: Another error.
  formats:
    Vector: {application/json: Error, text/plain: string}
    Log: {application/json: LogError}
    Loki: {text/plain: string}
    Shipper: {application/json: object, application/x-protobuf: Bytes, text/plain: string}

schemas:
  Error: {code: string, error: string, request_id~: any, written~: [Id], refused~: [Id], unknown~: [Id]}
  LogError: {error: {code: string, message: string, suggestion~: string}}
  Bytes: {type: string, format: binary}
  DatabaseName: &name {type: string, pattern: "^[A-Za-z0-9._-]{1,128}$", description: Cannot be a single dot or contain two consecutive dots., example: shop}
  CollectionName: {type: string, pattern: '^[^<>:"/\\|?*\x00-\x1F]{1,255}$', description: Cannot be one or two dots. Surrounding whitespace is removed., example: items}
  Id:
    description: The integer 5 and the string "5" are different ids.
    anyOf: [{type: integer, minimum: 0}, {type: string, minLength: 1, maxLength: 32765}]
    example: 1
  Ids: {type: array, items: Id, maxItems: $MAX_BATCH, example: [1]}
  Vector: {type: array, items: number, minItems: 1, maxItems: 16384, example: [1, 0]}
  Vectors: {type: array, items: Vector, minItems: 1, maxItems: $MAX_BATCH, example: [[1, 0]]}
  Filter: {type: string, nullable: true, description: A filter expression over the fields., example: year >= 2020}
  WriteFilter: {type: string, description: A filter expression over the fields. It cannot be null or empty., example: year >= 2020}

shared:
  - &off {type: boolean, default: false}
  - &on {type: boolean, default: true}
  - &database {database_name: DatabaseName}
  - &collection {<<: *database, collection_name: CollectionName}
  - &read
    <<: *collection
    consistency: {type: string, enum: [default, strong], default: default}
    read_from: {type: string, enum: [primary, any], default: any}
  - &idempotent
    Idempotency-Key~: {type: string, description: A retry with the same key is applied only once.}
  - &octets {application/octet-stream: Bytes}
  - &dimension {type: integer, minimum: 1, maximum: 16384, example: 2}
