# As prometheus.yml, with the token that compose.yaml makes.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: mendlog
    # Samples name their node themselves; this keeps that label, and gives it to `up` too.
    honor_labels: true
    file_sd_configs:
      - files: [targets.yml]
    authorization:
      credentials_file: /scrape/token
