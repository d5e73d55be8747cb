{{- /* Rejects TLS and key values that cannot work. This template renders no object. */ -}}
{{- $hasTls := not (empty (include "lynse.tlsSecret" .)) }}
{{- if and (.Values.tls).requireNodeCertificates (not $hasTls) }}
{{- fail "tls.requireNodeCertificates needs a certificate. Set tls.existingSecret." }}
{{- end }}
{{- if and (include "lynse.caBundle" .) (not $hasTls) }}
{{- fail "tls.caBundle needs a certificate. Set tls.existingSecret." }}
{{- end }}
{{- if and ((.Values.tls).caBundle).existingConfigMap ((.Values.tls).caBundle).existingSecret }}
{{- fail "tls.caBundle has both existingConfigMap and existingSecret. Remove one." }}
{{- end }}
{{- if or (include "lynse.keysFileSecret" .) (include "lynse.monitorSecret" .) }}
{{- $value := ternary "auth.monitor" "auth.keysFile" (empty (include "lynse.keysFileSecret" .)) }}
{{- if not (include "lynse.hasClientKey" .) }}
{{- fail (print $value " needs a client key, because the pods never send keys from the file. Set auth.clientKey or auth.existingSecret.") }}
{{- else if not (or (include "lynse.hasShardKey" .) (include "lynse.hasEqualNodes" .)) }}
{{- fail (print $value " needs a shard key, because open shard nodes would bypass the roles. Set auth.shardKey or auth.existingSecret.") }}
{{- end }}
{{- end }}
{{- $oidc := .Values.auth.oidc | default dict }}
{{- if and (compact (values $oidc)) (not (and $oidc.issuer $oidc.audience)) }}
{{- fail "auth.oidc needs an issuer and an audience. Set auth.oidc.issuer and auth.oidc.audience." }}
{{- else if and $oidc.issuer (not (include "lynse.keysFileSecret" .)) }}
{{- fail "auth.oidc needs a keys file, which gives the groups their roles. Set auth.keysFile.existingSecret." }}
{{- else if and $oidc.consoleScopes (not $oidc.consoleClientId) }}
{{- fail "auth.oidc.consoleScopes needs a client. Set auth.oidc.consoleClientId." }}
{{- end }}
{{- if and (.Values.qdrant).jwtRbac (not (and (.Values.qdrant).enabled (include "lynse.hasClientKey" .))) }}
{{- fail "qdrant.jwtRbac needs the Qdrant API, and a client key that signs the tokens. Set qdrant.enabled, and auth.clientKey or auth.existingSecret." }}
{{- end }}
{{- /* A cluster keeps the addresses with which it was formed, including their scheme. */}}
{{- $service := printf "%s-%s" (include "lynse.fullname" .) (ternary "shards" "nodes" (empty (include "lynse.hasEqualNodes" .))) }}
{{- with lookup "v1" "Service" .Release.Namespace $service }}
{{- $hadTls := hasKey (dig "metadata" "annotations" (dict) .) "lynse.io/tls" }}
{{- if ne $hadTls $hasTls }}
{{- fail (printf "tls.existingSecret: the cluster was installed %s TLS, and that cannot change. Keep the installed value, or install a separate release." (ternary "with" "without" $hadTls)) }}
{{- end }}
{{- end }}
