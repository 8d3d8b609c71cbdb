# Three nodes on this machine. Start the others with --uitto.node=b --server.port=8082, and so on.
uitto:
  cluster: tickets
  node: a
  members:
    a: 127.0.0.1:7351
    b: 127.0.0.1:7352
    c: 127.0.0.1:7353
  data-directory: data/${uitto.node}

tickets.reservation-time: 5m

server:
  address: 127.0.0.1
  port: 8081

spring.mvc.problemdetails.enabled: true

management:
  endpoints.web.exposure.include: health, metrics

# Uitto logs an unreachable node once; Pekko would log every connection attempt.
logging.level:
  org.apache.pekko.remote: ERROR
  org.apache.pekko.stream: ERROR
