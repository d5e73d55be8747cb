{{- /*
The metadata owners of the installed cluster, separated by commas. The default selection depends on `groups`, but a
running cluster keeps its owners. An annotation records them, so that a new group restarts no shard pod.
*/ -}}
{{- define "lynse.installedOwners" -}}
{{- $owners := include "lynse.owners" . | fromJsonArray | join "," -}}
{{- if not .Values.cluster.metadataOwners -}}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-cluster" (include "lynse.fullname" .)) -}}
{{- $owners = dig "metadata" "annotations" "lynse.io/metadata-owners" $owners $installed -}}
{{- end -}}
{{- $owners -}}
{{- end -}}

{{- /* Pod names of all metadata owners, as JSON. The list is empty if the group has no owner. Arguments: root, group. */ -}}
{{- define "lynse.ownerPods" -}}
{{- $pods := list -}}
{{- $hasOwner := false -}}
{{- range include "lynse.installedOwners" .root | splitList "," -}}
{{- $ordinalSuffix := regexFind "-[0-9]+$" . -}}
{{- $group := trimSuffix $ordinalSuffix . -}}
{{- $pods = append $pods (print (include "lynse.statefulSetName" (dict "root" $.root "group" $group)) $ordinalSuffix) -}}
{{- if eq $group $.group }}{{ $hasOwner = true }}{{ end -}}
{{- end -}}
{{- ternary $pods list $hasOwner | toJson -}}
{{- end -}}

{{- /*
The label that lets a new coordinator start beside an old one despite hard anti-affinity. Empty if Kubernetes lacks
matchLabelKeys, or if the installed pods have the rule without it. Those pods block a new pod, and the scheduler retries
promptly after their deletion only if the new pod's rule matches them.
*/ -}}
{{- define "lynse.coordinatorRevisionLabel" -}}
{{- $installed := lookup "apps/v1" "Deployment" .Release.Namespace (printf "%s-coordinator" (include "lynse.fullname" .)) -}}
{{- $rules := dig "spec" "template" "spec" "affinity" "podAntiAffinity" "requiredDuringSchedulingIgnoredDuringExecution" list $installed -}}
{{- if and (semverCompare ">=1.31.0-0" .Capabilities.KubeVersion.Version) (or (empty $rules) (first $rules).matchLabelKeys) -}}
pod-template-hash
{{- end -}}
{{- end -}}

{{- /*
Scheduling and other pod settings of a workload. Arguments: root, service, labels (select the workload's pods), owners
(pod names of the metadata owners), revisionLabel (optional, limits hard anti-affinity to one revision).

The rules for the owners are only preferences. A volume can pin a pod to the machine of another owner, and the rules
also apply to the other pods of an owner's StatefulSet.

Anti-affinity is symmetric, so those other pods repel an owner too. A spread constraint counts only the owners, and
breaks the resulting ties. Its maxSkew of 3 halves its score, so that separating a group's members ranks higher.
The scheduler ignores all spread constraints on a machine that lacks one of their labels. A workload with owners
therefore spreads over zones by anti-affinity.
*/ -}}
{{- define "lynse.placement" -}}
{{- include "lynse.podSettings" . }}
terminationGracePeriodSeconds: {{ .service.terminationGracePeriodSeconds }}
{{- $machine := "kubernetes.io/hostname" }}
{{- $zone := .service.spreadOver }}
{{- $mode := ternary .service.antiAffinity "none" (empty .service.affinity) }}
{{- $members := dict "matchLabels" (fromYaml .labels) }}
{{- $separateMembers := dict "topologyKey" $machine "labelSelector" $members }}
{{- $rules := dict }}
{{- $preferred := list }}
{{- $spread := dict }}
{{- if eq $mode "hard" }}
  {{- if .revisionLabel }}
    {{- $_ := set $separateMembers "matchLabelKeys" (list .revisionLabel) }}
  {{- end }}
  {{- $_ := set $rules "requiredDuringSchedulingIgnoredDuringExecution" (list $separateMembers) }}
{{- else if eq $mode "soft" }}
  {{- $preferred = append $preferred (dict "weight" 100 "podAffinityTerm" $separateMembers) }}
{{- end }}
{{- if and (ne $mode "none") (gt (len .owners) 1) }}
  {{- $byName := dict "key" "statefulset.kubernetes.io/pod-name" "operator" "In" "values" .owners }}
  {{- $owners := dict "matchLabels" (include "lynse.selectorLabels" .root | fromYaml) "matchExpressions" (list $byName) }}
  {{- if $zone }}
    {{- $preferred = append $preferred (dict "weight" 100 "podAffinityTerm" (dict "topologyKey" $zone "labelSelector" $members)) }}
  {{- end }}
  {{- range list $machine $zone | compact | uniq }}
    {{- $preferred = append $preferred (dict "weight" 40 "podAffinityTerm" (dict "topologyKey" . "labelSelector" $owners)) }}
  {{- end }}
  {{- $spread = dict "maxSkew" 3 "topologyKey" $machine "labelSelector" $owners }}
{{- else if $zone }}
  {{- $spread = dict "maxSkew" 1 "topologyKey" $zone "labelSelector" $members }}
{{- end }}
{{- with $preferred }}{{ $_ := set $rules "preferredDuringSchedulingIgnoredDuringExecution" . }}{{ end }}
{{- if or .service.affinity $rules }}
affinity: {{- .service.affinity | default (dict "podAntiAffinity" $rules) | toYaml | nindent 2 }}
{{- end }}
{{- with $spread }}
topologySpreadConstraints: {{- set . "whenUnsatisfiable" "ScheduleAnyway" | list | toYaml | nindent 2 }}
{{- end }}
{{- end -}}
