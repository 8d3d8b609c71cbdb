# Whether to create anything; for a parent chart.
enabled: true

# The name of the cluster, its pods and its volumes; empty for that of the release. A parent that has this chart twice needs it.
# Helm refuses to change it after the installation, because an empty cluster would replace the nodes. Under a parent
# chart, it checks that once chart 0.9 or later is installed.
fullnameOverride: ""

# The application's image, and the arguments of its entry point. Required.
image: ""
args: []

# The number of nodes. Change it with "helm upgrade", which retires the surplus nodes before it stops their pods.
# Its Job contacts the cluster only if the number falls. If it rises again, a pod rejoins with its old volume or an empty one.
replicas: 3

# The number of replicas of each group, 3 or 5. That many pods are the initial members.
replicationFactor: 3

# The name of the application's actor system.
systemName: uitto

# The port for remoting, and the port and the paths of the health checks. Pekko Management serves /alive instead of /live.
port: 7351
webPort: 7361
readyPath: /ready
livePath: /live

# How long a node may take to start, which includes a restore.
startupMinutes: 30

# Passed in JDK_JAVA_OPTIONS. Options on the image's command line take precedence. All but the first are from
# config/small-machine.options, which explains them: they shorten the warm-up of a pod with up to four cores.
# Compact headers save about 9 % of the heap.
jvmOptions: >-
  -XX:MaxRAMPercentage=50
  -XX:MaxInlineLevel=5 -XX:InlineSmallCode=500 -XX:FreqInlineSize=80 -XX:CompileThresholdScaling=0.15
  -XX:MaxGCPauseMillis=40 -XX:+UseTransparentHugePages -XX:+UseCompactObjectHeaders

# Further settings, as HOCON. They override the chart's, which override every setting of the image and of jvmOptions.
# The chart names its settings in the variable UITTO_DEPLOYMENT_FILE. A node refuses to start if the image selects another journal
# plugin, a directory for backups, or another folder that already has data. To keep such a setting, or the image's uitto.cluster
# of an existing cluster, repeat it here.
# For example: uitto.entities.store = disk
settings: ""

# A Secret with node.p12 (an operator certificate), trust.p12 and password, for mutual TLS. Required, unless the network is trusted.
# Setting or clearing it needs a full stop; see docs/operate/kubernetes.md.
tlsSecret: ""

# Whether to run without TLS, because only the cluster's nodes and clients can reach "port", as with a NetworkPolicy.
trustedNetwork: false

backup:
  # s3://BUCKET/PREFIX, or a directory below /backups if "claim" is set. Any other would be lost with its pod, and is refused.
  location: ""
  # The location from which a new cluster is restored, and the time; empty for the newest point. Both may stay set.
  restoreFrom: ""
  restoreAt: ""
  # A ReadWriteMany PersistentVolumeClaim to mount at /backups.
  claim: ""

# The program with the operator commands, for the Job that retires nodes. The default image is the application's.
cli:
  image: ""
  # The image needs one of the two jars. For Spring Boot: [java, -jar, /opt/tickets.jar, uitto].
  command: [java, -cp, "/opt/uitto/uitto-cli.jar:/opt/uitto/uitto-samples.jar", org.uitto.tools.cli.OperatorCommand]
  # Empty for that of the nodes. The Job needs no permissions, but the account must exist before the first sync of Argo CD.
  # If that sync creates the account of the nodes, set "default".
  serviceAccountName: ""

# Whether a pod stays pending rather than make the zones uneven. Every machine then needs a zone label.
requireZones: false

# Whether each pod needs a machine of its own.
antiAffinity: true

# Whether to refuse "kubectl scale", which retires no node, except to 0 and back. It needs Kubernetes 1.30, and the right to create a
# ValidatingAdmissionPolicy.
guardScaling: true

storage:
  size: 10Gi
  className: ""

# As in a pod. envFrom can name a Secret with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION.
resources:
  requests: { cpu: "1", memory: 2Gi }
  limits: { memory: 2Gi }
env: []
envFrom: []
nodeSelector: {}
tolerations: []
podAnnotations: {}
podLabels: {}
priorityClassName: ""
enableServiceLinks: false
imagePullSecrets: []
# For backups to S3 on EKS, name an account that is annotated with its IAM role.
serviceAccountName: default
securityContext: { fsGroup: 1000 }

# The securityContext of the containers. docs/operate/kubernetes.md has the values for a "restricted" namespace.
containerSecurityContext: {}
