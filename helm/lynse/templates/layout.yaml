{{- /*
Rejects a change of the layout, which would replace the running pods with an empty cluster. An upgrade that sets a value
without --reset-then-reuse-values would otherwise do that, because it resets `layout` to its default.
*/ -}}
{{- $hasEqualNodes := not (empty (include "lynse.hasEqualNodes" .)) }}
{{- $otherService := printf "%s-%s" (include "lynse.fullname" .) (ternary "shards" "nodes" $hasEqualNodes) }}
{{- $labels := dig "metadata" "labels" (dict) (lookup "v1" "Service" .Release.Namespace $otherService) }}
{{- if eq (get $labels "app.kubernetes.io/instance") .Release.Name }}
{{- fail (printf "layout: Service %s belongs to the other layout, and a cluster cannot change its layout. Set layout=%s, or install a separate release." $otherService (ternary "shards" "equal-nodes" $hasEqualNodes)) }}
{{- end }}
