# Modules of the Prometheus blackbox exporter for /v1/agent/health.
modules:
  steppe_server:
    prober: http
    http:
      tls_config:
        ca_file: /etc/prometheus/ca.pem
        cert_file: /etc/prometheus/global-cli-nomad.pem
        key_file: /etc/prometheus/global-cli-nomad-key.pem
        server_name: server.global.nomad

  steppe_client:
    prober: http
    http:
      tls_config:
        ca_file: /etc/prometheus/ca.pem
        cert_file: /etc/prometheus/global-cli-nomad.pem
        key_file: /etc/prometheus/global-cli-nomad-key.pem
        server_name: client.global.nomad
