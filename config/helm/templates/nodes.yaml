{{- if ne (toString .Values.enabled) "false" }}
{{- $name := include "uitto.name" . }}
{{- include "uitto.checks" . }}
{{- $labels := dict "app" $name | toJson }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ quote $name }}
data:
  {{- include "uitto.files" . | nindent 2 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ quote $name }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ $labels }}
  ports:
    - { name: uitto, port: {{ .Values.port }} }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ quote $name }}
  annotations: { uitto.org/replicas: "{{ .Values.replicas }}", uitto.org/chart: {{ quote .Template.BasePath }} }
spec:
  serviceName: {{ quote $name }}
  replicas: {{ .Values.replicas }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ $labels }}
  template:
    metadata:
      labels: {{ merge (dict "app" $name) (default dict .Values.podLabels) | toJson }}
      annotations: {{ merge (dict "uitto.org/settings" (include "uitto.conf" . | sha256sum)) (default dict .Values.podAnnotations) | toJson }}
    spec:
      {{- include "uitto.pod" . | nindent 6 }}
        {{- with .Values.backup.claim }}
        - { name: backups, persistentVolumeClaim: { claimName: {{ toJson . }} } }
        {{- end }}
      serviceAccountName: {{ toJson .Values.serviceAccountName }}
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" .Values.requireZones }}
          labelSelector: { matchLabels: {{ $labels }} }
      {{- if .Values.antiAffinity }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: {{ $labels }} } }
      {{- end }}
      containers:
        - name: uitto
          image: {{ required "Set image to the image of your application." .Values.image | toJson }}
          args: {{ toJson .Values.args }}
          {{- with .Values.containerSecurityContext }}
          securityContext: {{ toJson . }}
          {{- end }}
          {{- include "uitto.env" . | nindent 10 }}
            - { name: UITTO_DEPLOYMENT_FILE, value: /etc/uitto/deployment.conf }
            - name: POD_ZONE
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
            - name: JDK_JAVA_OPTIONS
              value: >-
                -Dconfig.file=/etc/uitto/node.conf -Djava.security.properties=/etc/uitto/java.security
                -Duitto-web.addresses.$(POD_NAME)=$(POD_NAME).{{ include "uitto.domain" . }}:{{ .Values.webPort }}
                {{- .Values.jvmOptions | nindent 16 }}
          ports:
            - { name: uitto, containerPort: {{ .Values.port }} }
            - { name: web, containerPort: {{ .Values.webPort }} }
          resources: {{ toJson .Values.resources }}
          startupProbe:
            httpGet: { path: {{ toJson .Values.livePath }}, port: web }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: {{ mul 6 .Values.startupMinutes }}
          readinessProbe:
            httpGet: { path: {{ toJson .Values.readyPath }}, port: web }
            periodSeconds: 5
            timeoutSeconds: 3
          livenessProbe:
            httpGet: { path: {{ toJson .Values.livePath }}, port: web }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 12
          volumeMounts:
            - { name: data, mountPath: /data }
            {{- include "uitto.mounts" . | nindent 12 }}
            {{- if .Values.backup.claim }}
            - { name: backups, mountPath: /backups }
            {{- end }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ toJson .Values.storage.size }} } }
        {{- with .Values.storage.className }}
        storageClassName: {{ toJson . }}
        {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ quote $name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ $labels }}
{{- end }}
