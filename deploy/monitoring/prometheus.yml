# Prometheus for one ais cluster. Adapt the addresses. See docs/guides/monitor.md.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # Use one job per cluster, named ais or ais-SOMETHING: the alerts and the dashboard group by it.
  - job_name: ais
    authorization:
      credentials_file: /etc/prometheus/ais-token  # holds the nodes' AIS_METRICS_TOKEN
    static_configs:
      - targets:  # the admin port of every node
          - 10.0.0.1:8083
          - 10.0.0.2:8083
          - 10.0.0.3:8083
