{{- $full := include "lynse.fullname" . }}
{{- with .Values.monitoring.serviceMonitor }}
{{- if .enabled }}
{{- range $component := ternary (list "shard" "coordinator") (list "node") (empty (include "lynse.hasEqualNodes" $)) }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $full }}-{{ $component }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "lynse.labels" $ | nindent 4 }}
    {{- include (printf "lynse.%sLabels" $component) $ | nindent 4 }}
    {{- with $.Values.monitoring.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels: {{- include (printf "lynse.%sLabels" $component) $ | nindent 6 }}
      {{- if eq $component "node" }}
      # Both Services select the same pods. This label prevents a second scrape of each pod.
      lynse.io/headless: "true"
      {{- end }}
  namespaceSelector:
    matchNames: [{{ $.Release.Namespace }}]
  endpoints:
    - port: http
      path: /metrics
      interval: {{ $.Values.monitoring.serviceMonitor.interval }}
      scrapeTimeout: {{ $.Values.monitoring.serviceMonitor.scrapeTimeout }}
      {{- with include "lynse.tlsSecret" $ }}
      scheme: https
      tlsConfig:
        # Prometheus connects to pod IP addresses. All pods have one certificate, which includes this name.
        serverName: {{ include "lynse.serviceHost" $ }}
        {{- $ca := include "lynse.caBundle" $ | fromYaml | default (dict "kind" "secret" "name" . "key" "ca.crt") }}
        ca:
          {{ $ca.kind }}:
            name: {{ quote $ca.name }}
            key: {{ quote $ca.key }}
      {{- end }}
      {{- $isShard := eq $component "shard" }}
      {{- if include "lynse.monitorSecret" $ }}
      authorization:
        credentials:
          name: {{ include "lynse.monitorSecret" $ | quote }}
          key: key
      {{- else if include (ternary "lynse.hasShardKey" "lynse.hasClientKey" $isShard) $ }}
      authorization:
        credentials:
          name: {{ include "lynse.secret" $ }}
          key: {{ ternary $.Values.auth.shardKeyEntry $.Values.auth.clientKeyEntry $isShard }}
      {{- end }}
      relabelings:
        # Alerts and dashboards select on these job names.
        - targetLabel: job
          replacement: lynse-{{ ternary "shard" "coordinator" $isShard }}
        - sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
        - targetLabel: release
          replacement: {{ include "lynse.releaseLabel" $ | quote }}
{{- end }}
{{- end }}
{{- end }}
{{- if .Values.monitoring.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $full }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "lynse.labels" . | nindent 4 }}
    {{- include "lynse.selectorLabels" . | nindent 4 }}
    {{- with .Values.monitoring.prometheusRule.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- $rules := .Files.Get "monitoring/alerts.yaml" }}
  {{- /* Each release installs these rules. Without the filter, each alert would fire once per release. */}}
  {{- if .Values.monitoring.serviceMonitor.enabled }}
  {{- $rules = replace `release=~".*"` (printf "release=%q" (include "lynse.releaseLabel" .)) $rules }}
  {{- end }}
  {{- $rules | nindent 2 }}
{{- end }}
{{- with .Values.monitoring.dashboards }}
{{- if .enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $full }}-dashboards
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "lynse.labels" $ | nindent 4 }}
    {{- include "lynse.selectorLabels" $ | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  {{- range $path, $_ := $.Files.Glob "monitoring/*.json" }}
  lynse-{{ base $path }}: |
    {{- $.Files.Get $path | nindent 4 }}
  {{- end }}
{{- end }}
{{- end }}
