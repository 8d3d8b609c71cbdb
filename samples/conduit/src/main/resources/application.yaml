# One node on loopback. For a cluster, also set uitto.node and uitto.members; see docs/guide/spring-boot.md.
uitto.cluster: conduit

conduit.hash-iterations: 600000

server:
  address: 127.0.0.1
  port: 8080

spring.mvc.problemdetails.enabled: true

# Uitto logs an unreachable node once; Pekko would log every connection attempt.
logging.level:
  org.apache.pekko.remote: ERROR
  org.apache.pekko.stream: ERROR
