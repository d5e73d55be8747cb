{{- if .Values.podDisruptionBudget.enabled }}
{{- $api := ternary "policy/v1" "policy/v1beta1" (semverCompare ">=1.21.0-0" .Capabilities.KubeVersion.Version) }}
{{- if include "lynse.hasEqualNodes" . }}
apiVersion: {{ $api }}
kind: PodDisruptionBudget
metadata:
  name: {{ include "lynse.fullname" . }}-nodes
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "lynse.labels" . | nindent 4 }}
    {{- include "lynse.nodeLabels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "lynse.nodeLabels" . | nindent 6 }}
{{- else }}
# All shard pods share one budget. The metadata owners are spread across groups, so evicting two pods from different
# groups could break the quorum.
apiVersion: {{ $api }}
kind: PodDisruptionBudget
metadata:
  name: {{ include "lynse.fullname" . }}-shards
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "lynse.labels" . | nindent 4 }}
    {{- include "lynse.shardLabels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "lynse.shardLabels" . | nindent 6 }}
---
apiVersion: {{ $api }}
kind: PodDisruptionBudget
metadata:
  name: {{ include "lynse.fullname" . }}-coordinator
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "lynse.labels" . | nindent 4 }}
    {{- include "lynse.coordinatorLabels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "lynse.coordinatorLabels" . | nindent 6 }}
{{- end }}
{{- end }}
