# Scrapes one region with TLS and ACLs. Relative paths start at the directory of this file.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: steppe-servers
    scheme: https
    metrics_path: /v1/metrics
    params:
      format: [prometheus]
    authorization:
      credentials_file: steppe.token
    tls_config:
      ca_file: ca.pem
      cert_file: global-cli-nomad.pem
      key_file: global-cli-nomad-key.pem
      server_name: server.global.nomad
    static_configs:
      - targets: &servers ['10.0.0.11:4646', '10.0.0.12:4646', '10.0.0.13:4646']

  - job_name: steppe-clients
    scheme: https
    metrics_path: /v1/metrics
    params:
      format: [prometheus]
    authorization:
      credentials_file: steppe.token
    tls_config:
      ca_file: ca.pem
      cert_file: global-cli-nomad.pem
      key_file: global-cli-nomad-key.pem
      server_name: client.global.nomad
    static_configs:
      - targets: &clients ['10.0.0.21:4646', '10.0.0.22:4646']

  # The health of the agents, through a blackbox exporter that runs with blackbox.yml.
  - job_name: steppe-health
    metrics_path: /probe
    static_configs:
      - targets: *servers
        labels: { __param_module: steppe_server }
      - targets: *clients
        labels: { __param_module: steppe_client }
    relabel_configs:
      - source_labels: [__address__]
        target_label: instance
      - source_labels: [__address__]
        target_label: __param_target
        replacement: https://$1/v1/agent/health
      - target_label: __address__
        replacement: 127.0.0.1:9115
