Loki queries:
  description: Loki's query API, for Grafana. A POST can have the parameters in a form body.
  errorFormat: Loki
  schemas:
    LogQl: {type: string, example: '{index="main"}'}
    LokiTime: {type: string, description: "Epoch nanoseconds, epoch seconds or RFC 3339."}
    LokiDuration: {type: string, example: 5m, description: "Seconds, or a duration with units."}
    LokiLimit: {type: integer, minimum: 1, maximum: 5000}
    LokiResult: {status: string, data: {resultType: {type: string, enum: [streams, matrix, vector, scalar]}, encodingFlags~: [string], result: [any], stats~: object}, warnings~: [string]}
  shared:
    - &lokiRange {start~: LokiTime, end~: LokiTime, since~: LokiDuration}
    - &lokiQuery {<<: *lokiRange, query: LogQl}
    - &lokiVolume {<<: *lokiQuery, limit~: LokiLimit, targetLabels~: string, aggregateBy~: {type: string, enum: [series, labels]}}
  routes:
    GET /loki/api/v1/query: &lokiQueryRoute
      summary: Evaluate a metric query at one time
      query: {query: {type: string, example: vector(1)}, time~: LokiTime}
      json: LokiResult
    POST /loki/api/v1/query: *lokiQueryRoute
    GET /loki/api/v1/query_range: &lokiQueryRangeRoute
      summary: Run a log query or a metric query over a time range
      query: {<<: *lokiQuery, step~: LokiDuration, interval~: LokiDuration, limit~: LokiLimit, direction~: {type: string, enum: [backward, forward]}}
      json: LokiResult
    POST /loki/api/v1/query_range: *lokiQueryRangeRoute
    GET /loki/api/v1/labels: &lokiLabelsRoute
      summary: List the label names
      alias: /loki/api/v1/label
      query: {<<: *lokiRange, query~: LogQl}
      json: {status: string, data: [string]}
    POST /loki/api/v1/labels: *lokiLabelsRoute
    GET /loki/api/v1/label/{name}/values: &lokiLabelValuesRoute
      summary: List a label's values
      path: {name: {type: string, example: level}}
      query: {<<: *lokiRange, query~: LogQl}
      json: {status: string, data: [string]}
    POST /loki/api/v1/label/{name}/values: *lokiLabelValuesRoute
    GET /loki/api/v1/series: &lokiSeriesRoute
      summary: List the label sets
      query: {<<: *lokiRange, "match[]~": LogQl}
      json: {status: string, data: [object]}
    POST /loki/api/v1/series: *lokiSeriesRoute
    GET /loki/api/v1/detected_labels: &lokiDetectedLabelsRoute
      summary: Count the values of each label
      query: {<<: *lokiRange, query~: LogQl}
      json: {detectedLabels: [{label: string, cardinality: integer}]}
    POST /loki/api/v1/detected_labels: *lokiDetectedLabelsRoute
    GET /loki/api/v1/detected_fields: &lokiDetectedFieldsRoute
      summary: List the fields of the newest entries
      query: {<<: *lokiQuery, limit~: LokiLimit, line_limit~: LokiLimit}
      json: {fields: [object], limit: integer}
    POST /loki/api/v1/detected_fields: *lokiDetectedFieldsRoute
    GET /loki/api/v1/detected_field/{name}/values: &lokiDetectedFieldValuesRoute
      summary: List a field's values in the newest entries
      path: {name: {type: string, example: level}}
      query: {<<: *lokiQuery, limit~: LokiLimit, line_limit~: LokiLimit}
      json: {values: [string], limit: integer}
    POST /loki/api/v1/detected_field/{name}/values: *lokiDetectedFieldValuesRoute
    GET /loki/api/v1/index/stats: &lokiIndexStatsRoute
      summary: Count label sets, entries and bytes
      query: *lokiQuery
      json: {streams: integer, chunks: integer, entries: integer, bytes: integer}
    POST /loki/api/v1/index/stats: *lokiIndexStatsRoute
    GET /loki/api/v1/index/volume: &lokiIndexVolumeRoute
      summary: Sum the bytes by label
      query: *lokiVolume
      json: LokiResult
    POST /loki/api/v1/index/volume: *lokiIndexVolumeRoute
    GET /loki/api/v1/index/volume_range: &lokiIndexVolumeRangeRoute
      summary: Sum the bytes by label and time
      query: {<<: *lokiVolume, step~: LokiDuration}
      json: LokiResult
    POST /loki/api/v1/index/volume_range: *lokiIndexVolumeRangeRoute
    GET /loki/api/v1/patterns: &lokiPatternsRoute
      summary: Count the entries by pattern and time
      query: {<<: *lokiQuery, step~: LokiDuration}
      json: {status: string, data: [{type: object, properties: {pattern: string, level: string, samples: [[integer]]}}]}
    POST /loki/api/v1/patterns: *lokiPatternsRoute
    GET /loki/api/v1/format_query: &lokiFormatQueryRoute
      summary: Format a query
      query: {query: LogQl}
      json: {status: string, data: string}
      otherResponses: {"400": {description: The query is invalid., json: {status: string, error: string}}}
    POST /loki/api/v1/format_query: *lokiFormatQueryRoute
    GET /loki/api/v1/drilldown-limits:
      summary: Get the limits and features for Logs Drilldown
      json: {limits: object, pattern_ingester_enabled: boolean, version: string}
    GET /loki/api/v1/tail:
      summary: Follow a log query over a WebSocket or as server-sent events
      query: {query: LogQl, start~: LokiTime, limit~: LokiLimit, delay_for~: {type: integer, minimum: 0, maximum: 5}}
      status: 101
      otherResponses: {"200": {description: The request accepts text/event-stream and is no WebSocket handshake., produces: {text/event-stream: string}}}
    GET /loki/api/v1/status/buildinfo:
      summary: Get the version of Loki's API
      json: {version: string, revision: string, branch: string, buildDate: string, buildUser: string, goVersion: string}
