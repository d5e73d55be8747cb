{{- /*
Reconciles the cluster's membership with the chart: adds new pods and removes pods that no longer exist. Every request
is idempotent.
*/ -}}
{{- define "lynse.settleMembers" -}}
{{- $full := include "lynse.fullname" . -}}
insist() { # Retries, because new pods must start first and a removed primary must hand over.
  until ask "$@"; do sleep 2; done
}
members() { # members PREFIX: prints the pods of one StatefulSet that are cluster members.
  until known=$(ask '/cluster_info?tables=false&collections=false'); do sleep 2; done
  # Status messages can repeat an address.
  echo "$known" | grep -o "\"$1-[0-9]*\.{{ $full }}-shards\.[^\" ]*\"" | tr -d '"' | sort -u
}
settle() { # settle GROUP URI...
  group=$1 first=$2
  prefix=${first%%-0.*} # SCHEME://STATEFULSET
  shift
  if [ -z "$(members "$prefix")" ]; then
    # Add all members in one request. A group with fewer than min_active_members is rejected.
    others=$(shift; for uri; do printf ', "%s"' "$uri"; done)
    insist /cluster/add-group "{\"name\": \"$group\", \"primary\": \"$first\", \"replicas\": [${others#, }]}"
  fi
  for uri; do
    insist /cluster/add-replica "{\"group\": \"$group\", \"uri\": \"$uri\"}"
  done
  for uri in $(members "$prefix"); do
    case " $* " in
      *" $uri "*) ;;
      *) insist /cluster/remove-replica "{\"group\": \"$group\", \"uri\": \"$uri\"}" ;;
    esac
  done
}
{{- range $group := .Values.groups }}
settle {{ $group.name }}
{{- range $ordinal := until (int (add1 $group.replicas)) }} {{ include "lynse.nodeUri" (dict "root" $ "node" (printf "%s-%d" $group.name $ordinal)) }}{{ end }}
{{- end }}
{{- end -}}
{{- if not (include "lynse.hasEqualNodes" .) }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "lynse.fullname" . }}-members
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "lynse.labels" . | nindent 4 }}
    {{- include "lynse.selectorLabels" . | nindent 4 }}
    app.kubernetes.io/component: members
  annotations:
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    {{- with (.Values.hooks).podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  activeDeadlineSeconds: {{ .Values.shard.startupSeconds }}
  {{- include "lynse.clientPod" (dict "root" . "name" "members" "script" (include "lynse.settleMembers" .)) | nindent 2 }}
{{- end }}
