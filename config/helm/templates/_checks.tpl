{{/* Refuses values that the schema allows, but that cannot work. */}}
{{- define "uitto.checks" -}}
{{- if lt (int .Values.replicas) (int .Values.replicationFactor) }}
{{- fail (printf "replicas is %v, but each group needs %v nodes (replicationFactor). Set it to at least that." .Values.replicas .Values.replicationFactor) }}
{{- end }}

{{- range $name, $location := pick .Values.backup "location" "restoreFrom" }}
{{- $isOnClaim := and $.Values.backup.claim (hasPrefix "/backups/" (printf "%s/" (clean $location))) }}
{{- if and $location (not $isOnClaim) (not (hasPrefix "s3://" $location)) }}
{{- fail (printf "backup.%s would be a directory on the pod's own disk, which is lost with the pod. Set it to s3://BUCKET/PREFIX, or set backup.claim and a directory below /backups." $name) }}
{{- end }}
{{- end }}

{{/* All charts of a release share its object. A name that is chosen here would depend on their order, and could take another's volumes. */}}
{{- $key := printf "uitto.org/%s" (include "uitto.name" .) }}
{{- with get .Release $key }}
{{- fail (printf "The charts %s and %s would share the StatefulSet %s and its volumes. Set another fullnameOverride for the one that you are adding, and leave the name of one that is already installed." . $.Chart.Name (include "uitto.name" $)) }}
{{- end }}
{{- with or (get .Release (printf "%s-retire" $key)) (get .Release (trimSuffix "-retire" $key)) }}
{{- fail (printf "The charts %s and %s would share a ConfigMap, because the name of one is that of the other with -retire. Set another fullnameOverride for the one that you are adding." . $.Chart.Name) }}
{{- end }}
{{- $_ := set .Release $key .Chart.Name }}

{{/* The volumes have the cluster's name. "uitto.org/chart" tells the aliases of a parent apart; earlier versions did not set it. */}}
{{- if and .Release.IsUpgrade (not (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "uitto.name" .))) }}
{{- range get (lookup "apps/v1" "StatefulSet" .Release.Namespace "") "items" | default list }}
{{- $notes := default dict .metadata.annotations }}
{{- if and (eq (get $notes "meta.helm.sh/release-name") $.Release.Name) (eq (default "uitto/templates" (get $notes "uitto.org/chart")) $.Template.BasePath) }}
{{- fail (printf "The cluster is installed as %s, and the name %s would replace it with an empty one. Set fullnameOverride=%s. If you want an empty cluster, first stop the installed one, which keeps its volumes: kubectl delete statefulset %s --namespace %s" .metadata.name (include "uitto.name" $) .metadata.name .metadata.name $.Release.Namespace) }}
{{- end }}
{{- end }}
{{- end }}

{{- if hasKey (default dict .Values.podLabels) "app" }}
{{- fail "podLabels sets app, by which the chart selects its pods. Use another label, such as app.kubernetes.io/name." }}
{{- end }}

{{- range .Values.env }}
{{- if has .name (list "POD_NAME" "POD_ZONE" "JDK_JAVA_OPTIONS" "UITTO_DEPLOYMENT_FILE" "UITTO_DEPLOYED" "UITTO_BACKUP_LOCATION" "UITTO_RESTORE_FROM") }}
{{- fail (printf "env sets %s, which belongs to the chart. Remove it, and use the value jvmOptions, settings or backup instead." .name) }}
{{- end }}
{{- end }}

{{- if and .Values.image (not .Values.tlsSecret) (not .Values.trustedNetwork) (not (contains "tls-tcp" .Values.settings)) }}
{{- fail "Without TLS, anyone who reaches a pod can read and change all data. For a new cluster, set tlsSecret; see docs/operate/kubernetes.md. To update a cluster that runs without TLS, or if only its nodes and clients can reach the pods, set trustedNetwork=true." }}
{{- end }}

{{/* A node with TLS cannot reach one without it, so a rolling update would stop at its first pod. */}}
{{- range until (int .Values.replicationFactor) }}
{{- $name := include "uitto.name" $ }}
{{- with lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $name .) }}
{{- $hasTls := false }}
{{- range .spec.volumes }}
{{- $hasTls = or $hasTls (eq .name "tls") }}
{{- end }}
{{- if ne $hasTls (not (empty $.Values.tlsSecret)) }}
{{- fail (printf "The pod %s runs %s tlsSecret, and changing that needs a full stop. Leave tlsSecret as it was, or first stop all pods, which keeps their volumes: kubectl delete statefulset %s --cascade=foreground --namespace %s" .metadata.name (ternary "with" "without" $hasTls) $name $.Release.Namespace) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
