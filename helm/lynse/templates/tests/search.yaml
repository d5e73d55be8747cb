{{- define "lynse.searchTest" -}}
names='"database_name": "helm_test", "collection_name": "rows"'
ask /create_database '{"database_name": "helm_test", "drop_if_exists": true}'
ask /required_collection "{$names, \"dim\": 2}"
ask /add "{$names, \"ids\": [\"a\", \"b\"], \"vectors\": [[1, 0], [0, 1]]}"
found=$(ask /search "{$names, \"vector\": [0, 1], \"k\": 1}")
ask /drop_database '{"database_name": "helm_test"}'
echo "$found"
case $found in *'"ids":["b"]'*) ;; *) echo 'the nearest row is not b' >&2; exit 1 ;; esac
{{- end -}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "lynse.fullname" . }}-test-search
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "lynse.labels" . | nindent 4 }}
    {{- include "lynse.selectorLabels" . | nindent 4 }}
    app.kubernetes.io/component: test
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    {{- with (.Values.hooks).podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- include "lynse.clientPod" (dict "root" . "name" "search" "script" (include "lynse.searchTest" .)) | nindent 2 }}
