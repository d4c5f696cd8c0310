# Same as prometheus.yml, plus the token that compose.yaml creates.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: mendlog
    # Samples already have a node label, so keep it. `up` gets its node label from targets.yml.
    honor_labels: true
    file_sd_configs:
      - files: [targets.yml]
    authorization:
      credentials_file: /scrape/token
