{{- $full := include "lynse.fullname" . }}
# Gives each shard node a stable DNS name. The name resolves before the pod is ready, because members connect to each
# other during startup.
apiVersion: v1
kind: Service
metadata:
  name: {{ $full }}-shards
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "lynse.labels" . | nindent 4 }}
    {{- include "lynse.shardLabels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "lynse.shardLabels" . | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.shard.port }}
      targetPort: http
      protocol: TCP
    - name: grpc
      port: {{ include "lynse.grpcPort" . }}
      targetPort: grpc
      protocol: TCP
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $full }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "lynse.labels" . | nindent 4 }}
    {{- include "lynse.coordinatorLabels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "lynse.coordinatorLabels" . | nindent 4 }}
  ports:
    - name: http
      port: {{ .Values.service.port }}
      targetPort: http
      protocol: TCP
