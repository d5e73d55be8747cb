{{- if not (include "lynse.hasEqualNodes" .) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "lynse.fullname" . }}-cluster
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "lynse.labels" . | nindent 4 }}
    {{- include "lynse.coordinatorLabels" . | nindent 4 }}
  annotations:
    lynse.io/metadata-owners: {{ include "lynse.installedOwners" . | quote }}
data:
  cluster.json: |
    {{- include "lynse.clusterJson" . | nindent 4 }}
{{- end }}
{{- if and (not .Values.auth.existingSecret) (or .Values.auth.clientKey .Values.auth.shardKey) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "lynse.secret" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "lynse.labels" . | nindent 4 }}
    {{- include "lynse.selectorLabels" . | nindent 4 }}
type: Opaque
# The API server merges stringData into data, so a key that is removed from stringData would stay valid.
data:
  {{- with .Values.auth.clientKey }}
  {{ $.Values.auth.clientKeyEntry }}: {{ trim . | b64enc | quote }}
  {{- end }}
  {{- with .Values.auth.shardKey }}
  {{ $.Values.auth.shardKeyEntry }}: {{ trim . | b64enc | quote }}
  {{- end }}
  # Written even when empty. This overwrites retired keys in a Secret that was created with stringData.
  accepted-client-keys: {{ .Values.auth.acceptedClientKeys | default "" | trim | b64enc | quote }}
  accepted-shard-keys: {{ .Values.auth.acceptedShardKeys | default "" | trim | b64enc | quote }}
{{- end }}
{{- if and (.Values.auth.monitor).key (not (.Values.auth.monitor).existingSecret) }}
{{- $key := trim .Values.auth.monitor.key }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "lynse.monitorSecret" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "lynse.labels" . | nindent 4 }}
    {{- include "lynse.selectorLabels" . | nindent 4 }}
type: Opaque
data:
  key: {{ b64enc $key | quote }}
  keys.txt: {{ printf "prometheus monitor %s\n" $key | b64enc | quote }}
{{- end }}
{{- if .Values.serviceAccount.create }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "lynse.serviceAccount" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "lynse.labels" . | nindent 4 }}
    {{- include "lynse.selectorLabels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
automountServiceAccountToken: false
{{- end }}
