# Scrapes the three nodes of the example cluster and loads the alerting rules. docs/reference/metrics.md lists the metrics.
#   prometheus --config.file=config/prometheus.yml

global:
  scrape_interval: 15s
  # The default of 1 minute would delay alerts.
  evaluation_interval: 15s

rule_files:
  - prometheus-alerts.yml

scrape_configs:
  # The alerting rules depend on this job name.
  - job_name: uitto
    static_configs:
      # The addresses from uitto-web.addresses. Add nodes that join later, such as 127.0.0.1:7364 for node-d.conf.
      - targets: ["127.0.0.1:7361", "127.0.0.1:7362", "127.0.0.1:7363"]
