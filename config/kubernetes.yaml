# Three nodes on Kubernetes, each with a stable name and its own volume. In the repository root, after `mvn -DskipTests
# package`:
#   podman build -f config/Containerfile -t registry.example.com/uitto:1 . && podman push registry.example.com/uitto:1
#   export UITTO_TLS_PASSWORD=... && config/make-certificates --operator tls node
#   kubectl create secret generic uitto-tls --from-file=tls/node.p12 --from-file=tls/trust.p12 --from-literal=password="$UITTO_TLS_PASSWORD"
#   kubectl apply -f config/kubernetes.yaml
# Replace registry.example.com with your registry. docs/operate/kubernetes.md explains how to run your own
# application. Do not apply this file to a cluster that runs without TLS: enabling it needs a full stop.

apiVersion: v1
kind: ConfigMap
metadata:
  name: uitto
data:
  node.conf: |
    include required(classpath("uitto.conf"))

    uitto {
      cluster = "uitto"
      node = ${POD_NAME}
      members {
        uitto-0 = "uitto-0.uitto:7351"
        uitto-1 = "uitto-1.uitto:7351"
        uitto-2 = "uitto-2.uitto:7351"
      }
      data-directory = "/data"
    }

    pekko {
      remote.artery.bind { hostname = "0.0.0.0", port = 7351 }
      loglevel = WARNING
    }

    # Mutual TLS; config/tls.conf explains each setting.
    uitto.remoting.require-operator-certificate = on
    pekko.remote.artery {
      transport = tls-tcp
      ssl.ssl-engine-provider = "org.uitto.tls.NodeKeys"
      ssl.config-ssl-engine {
        key-store = "/etc/tls/node.p12"
        trust-store = "/etc/tls/trust.p12"
        key-store-password = ${UITTO_TLS_PASSWORD}
        key-password = ${UITTO_TLS_PASSWORD}
        trust-store-password = ${UITTO_TLS_PASSWORD}
      }
    }

    # HTTP: /metrics, /ready and /live. The web pages have no authentication, and need trusted-network = on.
    uitto-web {
      bind-hostname = "0.0.0.0"
      addresses {
        uitto-0 = "uitto-0.uitto:7361"
        uitto-1 = "uitto-1.uitto:7361"
        uitto-2 = "uitto-2.uitto:7361"
      }
    }
---
apiVersion: v1
kind: Service
metadata:
  name: uitto
spec:
  clusterIP: None # Gives each pod a stable DNS name.
  publishNotReadyAddresses: true # Pods must find each other before they can become ready.
  selector: { app: uitto }
  ports:
    - { name: uitto, port: 7351 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: uitto
spec:
  serviceName: uitto
  replicas: 3
  podManagementPolicy: Parallel # Bootstrapping needs all initial members.
  selector:
    matchLabels: { app: uitto }
  template:
    metadata:
      labels: { app: uitto }
    spec:
      terminationGracePeriodSeconds: 30 # A terminating node first transfers leadership.
      enableServiceLinks: false # The variables of a Service such as uitto-nodes resemble settings.
      securityContext: { fsGroup: 1000 } # The image's non-root user must write to the volume.
      affinity:
        podAntiAffinity: # If two of three nodes share a machine, its failure loses the quorum.
          requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector:
                matchLabels: { app: uitto }
              topologyKey: kubernetes.io/hostname
      containers:
        - name: uitto
          image: registry.example.com/uitto:1
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: UITTO_TLS_PASSWORD
              valueFrom: { secretKeyRef: { name: uitto-tls, key: password } }
          ports:
            - { name: uitto, containerPort: 7351 }
            - { name: web, containerPort: 7361 }
          resources:
            requests: { cpu: "1", memory: 2Gi }
            limits: { memory: 2Gi } # The heap is half of this; see docs/operate/sizing.md.
          startupProbe: # Allows 30 minutes to load a large state.
            httpGet: { path: /live, port: web }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 180
          readinessProbe:
            httpGet: { path: /ready, port: web }
            periodSeconds: 5
            timeoutSeconds: 3
          livenessProbe: # Restarts a node that cannot recover, after 2 minutes, so that a busy one is not killed.
            httpGet: { path: /live, port: web }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 12
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: settings, mountPath: /etc/uitto }
            - { name: tls, mountPath: /etc/tls }
      volumes:
        - name: settings
          configMap: { name: uitto }
        - name: tls
          secret: { secretName: uitto-tls }
  volumeClaimTemplates: # Each node gets its volume back. Local disks also work, if only a minority is lost at a time.
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 10Gi } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: uitto
spec:
  maxUnavailable: 1 # Draining machines stops one node at a time.
  selector:
    matchLabels: { app: uitto }
