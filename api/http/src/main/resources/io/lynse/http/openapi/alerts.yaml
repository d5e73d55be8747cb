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
      condition: {type: string, default: count > 0}
      group_by~: {type: array, items: string, description: The columns that identify an alert. The default is the keys of the last aggregation.}
      window: {type: string, default: 5m}
      interval~: {type: string, example: 1m, description: "The default is 1m, or the window if that is shorter."}
      for: {type: string, default: 0s, description: How long the condition must hold before an alert fires.}
      delay: {type: string, default: 30s, description: How long an evaluation waits for late events.}
      labels~: *alertTexts
      annotations~: *alertTexts
      enabled: {type: boolean, default: true}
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
    POST /api/v1/alerts/test:
      summary: Evaluate an alert rule once, without saving or sending anything
      query: {at~: {type: string, format: date-time, description: The end of the window. The default is now.}}
      body: AlertRule
      json: {data: {from: string, to: string, scanned: integer, matches: [*alertMatch], has_more: boolean, hints: [string]}}
