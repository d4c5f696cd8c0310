# Scrapes the nodes listed in targets.yml, which are those of `npm start`.
#
# The gateway is not scraped: its /metrics merges the nodes' metrics, which would duplicate every series.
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
