{{- if and .Values.networkPolicy.enabled (include "lynse.hasEqualNodes" .) }}
{{- $node := include "lynse.nodeLabels" . }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "lynse.fullname" . }}-nodes
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "lynse.labels" . | nindent 4 }}
    {{- $node | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- $node | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    # From clients, scrapers, the chart's test, and other nodes that forward requests to the leader.
    - ports:
        - {port: {{ .Values.node.port }}, protocol: TCP}
        {{- range $port := include "lynse.clientPorts" . | fromYaml }}
        - {port: {{ $port }}, protocol: TCP}
        {{- end }}
      {{- with .Values.networkPolicy.clients }}
      from:
        - podSelector:
            matchLabels: {{- include "lynse.selectorLabels" $ | nindent 14 }}
        {{- toYaml (concat . $.Values.networkPolicy.scrapers) | nindent 8 }}
      {{- end }}
    # From other nodes: joining, data, replication, snapshot transfer and Raft.
    - from:
        - podSelector:
            matchLabels: {{- $node | nindent 14 }}
      ports:
        - {port: {{ .Values.node.grpcPort }}, protocol: TCP}
    {{- with (.Values.networkPolicy.node).extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  egress:
    - to:
        - podSelector:
            matchLabels: {{- $node | nindent 14 }}
      ports:
        - {port: {{ .Values.node.port }}, protocol: TCP}
        - {port: {{ .Values.node.grpcPort }}, protocol: TCP}
    {{- include "lynse.dnsEgress" . | nindent 4 }}
    {{- with include "lynse.s3Egress" . }}{{ . | nindent 4 }}{{ end }}
    {{- with include "lynse.embeddingsEgress" (dict "root" . "component" "node") }}{{ . | nindent 4 }}{{ end }}
    {{- with include "lynse.oidcEgress" . }}{{ . | nindent 4 }}{{ end }}
    {{- with (.Values.networkPolicy.node).extraEgress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- else if .Values.networkPolicy.enabled }}
{{- $shard := include "lynse.shardLabels" . }}
{{- $coordinator := include "lynse.coordinatorLabels" . }}
{{- $grpc := include "lynse.grpcPort" . }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "lynse.fullname" . }}-shards
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "lynse.labels" . | nindent 4 }}
    {{- $shard | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- $shard | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    # From coordinators: data and metadata over gRPC, and HTTP as the fallback if gRPC is blocked.
    - from:
        - podSelector:
            matchLabels: {{- $coordinator | nindent 14 }}
      ports:
        - {port: {{ .Values.shard.port }}, protocol: TCP}
        - {port: {{ $grpc }}, protocol: TCP}
    # From shard nodes: replication, snapshot transfer and Raft, all over gRPC.
    - from:
        - podSelector:
            matchLabels: {{- $shard | nindent 14 }}
      ports:
        - {port: {{ $grpc }}, protocol: TCP}
    {{- with .Values.networkPolicy.scrapers }}
    - from: {{- toYaml . | nindent 8 }}
      ports:
        - {port: {{ $.Values.shard.port }}, protocol: TCP}
    {{- end }}
    {{- with (.Values.networkPolicy.shard).extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  egress:
    - to:
        - podSelector:
            matchLabels: {{- $shard | nindent 14 }}
      ports:
        - {port: {{ $grpc }}, protocol: TCP}
    {{- include "lynse.dnsEgress" . | nindent 4 }}
    {{- with include "lynse.s3Egress" . }}{{ . | nindent 4 }}{{ end }}
    {{- with (.Values.networkPolicy.shard).extraEgress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "lynse.fullname" . }}-coordinator
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "lynse.labels" . | nindent 4 }}
    {{- $coordinator | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- $coordinator | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    # From clients, scrapers, the chart's hooks, and other coordinators that forward requests to the leader.
    - ports:
        - {port: {{ .Values.coordinator.port }}, protocol: TCP}
        {{- range $port := include "lynse.clientPorts" . | fromYaml }}
        - {port: {{ $port }}, protocol: TCP}
        {{- end }}
      {{- with .Values.networkPolicy.clients }}
      from:
        - podSelector:
            matchLabels: {{- include "lynse.selectorLabels" $ | nindent 14 }}
        {{- toYaml (concat . $.Values.networkPolicy.scrapers) | nindent 8 }}
      {{- end }}
    {{- with (.Values.networkPolicy.coordinator).extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  egress:
    - to:
        - podSelector:
            matchLabels: {{- $shard | nindent 14 }}
      ports:
        - {port: {{ .Values.shard.port }}, protocol: TCP}
        - {port: {{ $grpc }}, protocol: TCP}
    - to:
        - podSelector:
            matchLabels: {{- $coordinator | nindent 14 }}
      ports:
        - {port: {{ .Values.coordinator.port }}, protocol: TCP}
    {{- include "lynse.dnsEgress" . | nindent 4 }}
    {{- with include "lynse.s3Egress" . }}{{ . | nindent 4 }}{{ end }}
    {{- with include "lynse.embeddingsEgress" (dict "root" . "component" "coordinator") }}{{ . | nindent 4 }}{{ end }}
    {{- with include "lynse.oidcEgress" . }}{{ . | nindent 4 }}{{ end }}
    {{- with (.Values.networkPolicy.coordinator).extraEgress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
