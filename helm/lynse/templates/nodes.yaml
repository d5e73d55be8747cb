{{- if include "lynse.hasEqualNodes" . }}
{{- $full := include "lynse.fullname" . }}
{{- $labels := include "lynse.nodeLabels" . }}
{{- $node := .Values.node }}
{{- if lt (int $node.replicas) (int $node.seeds) }}
{{- fail (printf "node.replicas (%d) is below node.seeds (%d), but every seed needs a pod. Raise node.replicas, or lower node.seeds before the first installation." (int $node.replicas) (int $node.seeds)) }}
{{- end }}
{{- if eq (int $node.port) (int $node.grpcPort) }}{{ fail "node.port and node.grpcPort must differ." }}{{ end }}
{{- $domain := printf "%s-nodes.%s.svc.%s" $full .Release.Namespace .Values.clusterDomain }}
{{- $seeds := list }}
{{- $seedPods := list }}
{{- range $ordinal := until (int $node.seeds) }}
{{- $seedPods = append $seedPods (printf "%s-node-%d" $full $ordinal) }}
{{- $seeds = append $seeds (printf "%s-node-%d.%s:%d" $full $ordinal $domain (int $node.grpcPort)) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $full }}-node
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "lynse.labels" . | nindent 4 }}
    {{- $labels | nindent 4 }}
spec:
  serviceName: {{ $full }}-nodes
  replicas: {{ $node.replicas }}
  # The first pod cannot become ready until all seeds are running.
  podManagementPolicy: Parallel
  updateStrategy:
    type: {{ $node.updateStrategy }}
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  # The template does not depend on the replica count, so scaling restarts no pod.
  template:
    metadata:
      labels:
        {{- $labels | nindent 8 }}
        {{- with $node.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with $node.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "lynse.placement" (dict "root" . "service" $node "labels" $labels "owners" $seedPods) | trim | nindent 6 }}
      containers:
        - name: node
          image: {{ include "lynse.image" (dict "root" . "image" $node.image) }}
          imagePullPolicy: {{ $node.image.pullPolicy }}
          securityContext: {{- toYaml .Values.containerSecurityContext | nindent 12 }}
          env:
            - name: LYNSE_HOST
              value: 0.0.0.0
            - name: LYNSE_PORT
              value: {{ $node.port | quote }}
            - name: LYNSE_DATA_DIR
              value: /data
            - name: LYNSE_MACHINE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: LYNSE_CLUSTER_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # A node must keep its address, but a replaced pod gets another IP address.
            - name: LYNSE_CLUSTER_ADVERTISE
              value: $(LYNSE_CLUSTER_NODE_ID).{{ $domain }}
            # A pod can get the IP address of a deleted pod. It must reject the calls for that pod's name.
            - name: LYNSE_HOST_NAME
              value: $(LYNSE_CLUSTER_NODE_ID).{{ $domain }}
            - name: LYNSE_CLUSTER_GRPC_PORT
              value: {{ $node.grpcPort | quote }}
            - name: LYNSE_CLUSTER_SEEDS
              value: {{ join "," $seeds | quote }}
            - name: LYNSE_CLUSTER_ROLES
              value: meta,ingest,query
            {{- with $node.zoneLabel }}
            # The variable is empty if the pod lacks the label, and the node then has no zone.
            - name: LYNSE_CLUSTER_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: {{ printf "metadata.labels['%s']" . | quote }}
            {{- end }}
            {{- with $node.groups }}
            - name: LYNSE_CLUSTER_GROUPS
              value: {{ . | quote }}
            {{- end }}
            - name: LYNSE_CLUSTER_REPLICATION_FACTOR
              value: {{ $node.replicationFactor | quote }}
            {{- with include "lynse.keys" . | trim }}{{ . | nindent 12 }}{{ end }}
            {{- with include "lynse.snapshotRoot" . | trim }}{{ . | nindent 12 }}{{ end }}
            {{- with include "lynse.clientSettings" . | trim }}{{ . | nindent 12 }}{{ end }}
            {{- include "lynse.settings" (dict "root" . "service" $node "heapFloorMb" 1024) | trim | nindent 12 }}
          {{- with .Values.secretSettings }}
          envFrom:
            - secretRef: {name: {{ . | quote }}}
          {{- end }}
          ports:
            - name: http
              containerPort: {{ $node.port }}
              protocol: TCP
            - name: grpc
              containerPort: {{ $node.grpcPort }}
              protocol: TCP
            {{- with include "lynse.optionalPorts" . | trim }}{{ . | nindent 12 }}{{ end }}
          {{- include "lynse.probes" (dict "root" . "service" $node) | nindent 10 }}
          # A restarted pod is ready before its replicas have caught up. If the next pod stopped then, its groups would
          # have too few in-sync members to accept writes. So the hook waits while the cluster is degraded.
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - |
                    deadline=$(($(date +%s) + {{ max 0 (sub $node.terminationGracePeriodSeconds 45) }}))
                    sleep {{ $node.preStopSeconds }}
                    while [ "$(date +%s)" -lt "$deadline" ] &&
                      timeout 5 wget -Y off -qO- "{{ include "lynse.scheme" . }}://127.0.0.1:$LYNSE_PORT/health"{{ if include "lynse.tlsSecret" . }} --no-check-certificate{{ end }} | grep -q '"degraded":true'; do
                      sleep 1
                    done
          resources: {{- toYaml $node.resources | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            {{- with include "lynse.optionalMounts" (dict "root" . "servesClients" true) }}{{ trim . | nindent 12 }}{{ end }}
            {{- with $node.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        {{- with $node.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
        {{- with include "lynse.optionalVolumes" (dict "root" . "servesClients" true) }}{{ trim . | nindent 8 }}{{ end }}
        - name: tmp
          emptyDir: {}
        {{- if not $node.persistence.enabled }}
        - name: data
          emptyDir: {}
        {{- end }}
  {{- if $node.persistence.enabled }}
  {{- include "lynse.volumeClaims" (dict "persistence" $node.persistence "labels" $labels) | nindent 2 }}
  {{- end }}
{{- end }}
