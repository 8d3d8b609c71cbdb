# Scrapes the three nodes of this folder, and alerts by prometheus-alerts.yml:   prometheus --config.file=config/prometheus.yml
# Which meters there are: docs/reference/metrics.md.

global:
  scrape_interval: 15s
  # By default a minute: alerts would come that much later.
  evaluation_interval: 15s

rule_files:
  - prometheus-alerts.yml

scrape_configs:
  # The alerts know the nodes by this name.
  - job_name: uitto
    static_configs:
      # As uitto-web.addresses has them. A node that comes later needs a line here too, such as 127.0.0.1:7364 of node-d.conf.
      - targets: ["127.0.0.1:7361", "127.0.0.1:7362", "127.0.0.1:7363"]
