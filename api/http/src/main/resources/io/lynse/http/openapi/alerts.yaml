Alerts:
  description: Rules that run a log query periodically, and notify Alertmanager or a webhook.
  errorFormat: Log
  requires: /api/v1/alerts
  shared:
    - &alertRuleName {name: {type: string, pattern: "^[A-Za-z0-9_][A-Za-z0-9_.-]{0,99}$", example: ManyErrors}}
    - &alertTexts {type: object, additionalProperties: string}
    - &alertMatch {labels: *alertTexts, value: string, annotations: *alertTexts}
  schemas:
    AlertRule:
      query: {type: string, maxLength: 8192, example: "level=error | stats count by host"}
      language~: {type: string, enum: [native, logql], description: "The default is native. A LogQL rule has no condition, group_by or window."}
      condition~: {type: string, example: count > 0, description: The default is count > 0.}
      group_by~: {type: array, items: string, description: The columns that identify an alert. The default is the keys of the last aggregation.}
      window~: {type: string, example: 5m, description: The default is 5m.}
      interval~: {type: string, example: 1m, description: "The default is 1m, or the window if that is shorter."}
      for: {type: string, default: 0s, description: How long the condition must hold before an alert fires.}
      delay: {type: string, default: 30s, description: How long an evaluation waits for late events.}
      labels~: *alertTexts
      annotations~: *alertTexts
      enabled: {type: boolean, default: true}
      alertname~: {type: string, description: LogQL only. The default is the name of the rule.}
      stream~: {type: string, description: LogQL only. The only stream that the rule reads.}
      keep_firing_for~: {type: string, description: LogQL only. How long an alert fires after its series has disappeared.}
      limit~: {type: integer, description: "LogQL only. The rule sends no alert while it has more than this many. The default, 0, is no limit."}
      external_labels~: {type: object, additionalProperties: string, description: LogQL only. Labels for each alert that lacks them.}
      namespace~: {type: string, description: LogQL only. The namespace of an imported rule.}
      group~: {type: string, description: LogQL only. The group of an imported rule.}
    AlertRuleStatus:
      name: string
      state: {type: string, enum: [new, ok, pending, firing, failed, disabled]}
      error~: string
      rule: AlertRule
      updated_at: string
      evaluated_through~: string
      undelivered: integer
      alerts: [{<<: *alertMatch, state: {type: string, enum: [pending, firing]}, since: string}]
  routes:
    GET /api/v1/alerts:
      summary: List the alert rules, their alerts and the destinations
      json: {data: {rules: [AlertRuleStatus], destinations: [{name: string, error~: string}]}}
    GET /api/v1/alerts/rules/{name}: {summary: Read an alert rule, path: *alertRuleName, json: {data: AlertRuleStatus}}
    PUT /api/v1/alerts/rules/{name}:
      summary: Create or replace an alert rule
      description: A change resolves the rule's alerts. An identical definition changes nothing.
      path: *alertRuleName
      body: AlertRule
      json: {data: {name: string, rule: AlertRule, destinations: [string]}}
    DELETE /api/v1/alerts/rules/{name}: {summary: Delete an alert rule and resolve its alerts, path: *alertRuleName, status: 204}
    PUT /api/v1/alerts/import:
      summary: Create or update alert rules from Loki's rule files, all or none
      description: If a part is refused, a dry run returns valid as false, and an import returns 400.
      body:
        files:
          type: object
          additionalProperties: string
          description: The text of each file, by its name.
          example: {shop.yaml: "groups: [{name: api, rules: [{alert: Silent, expr: 'absent_over_time({app=\"api\"}[10m])'}]}]"}
        stream~: {type: string, description: "The only stream that the rules read, which is Loki's tenant."}
        external_labels~: *alertTexts
        skip_refused: {type: boolean, default: false, description: Imports the rest if single rules or groups are refused.}
        prune: {type: boolean, default: false, description: Deletes the obsolete rules of the same namespaces and stream.}
        dry_run: {type: boolean, default: false}
      json:
        data:
          valid: boolean
          rules: [{action: {type: string, enum: [create, update, unchanged, obsolete, delete]}, name: string, alertname: string, namespace: string, group: string}]
          refused: [{message: string, skippable: boolean}]
          destinations: [string]
    POST /api/v1/alerts/test:
      summary: Evaluate an alert rule once, without saving or sending anything
      query: {at~: {type: string, format: date-time, description: The end of the window. The default is now.}}
      body: AlertRule
      json: {data: {from~: string, to: string, scanned: integer, matches: [*alertMatch], has_more: boolean, hints: [string]}}
