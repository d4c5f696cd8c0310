# Needs the plugin victoriametrics-logs-datasource. Set MENDLOG_URL and MENDLOG_TOKEN in Grafana's environment. See docs/grafana.md.
apiVersion: 1
datasources:
  - name: Mendlog
    uid: mendlog-logs
    type: victoriametrics-logs-datasource
    access: proxy
    url: $MENDLOG_URL
    jsonData:
      httpHeaderName1: Authorization
    secureJsonData:
      httpHeaderValue1: Bearer $MENDLOG_TOKEN
