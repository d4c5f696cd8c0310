# Three nodes, a gateway, Prometheus and Grafana, each reachable from this machine only:
#
#   docker compose --file ops/compose.yaml up --wait
name: mendlog

x-service: &service
  restart: unless-stopped
  # Unlike the default driver, this one rotates its files.
  logging: { driver: local }

x-mendlog: &mendlog
  <<: *service
  image: mendlog
  # The image is not published: the `secret` service builds it.
  pull_policy: never
  # Above the longest drain.
  stop_grace_period: 15s
  depends_on:
    secret: { condition: service_completed_successfully }

x-environment: &environment
  MENDLOG_PEERS: node1=http://node1:8080,node2=http://node2:8080,node3=http://node3:8080
  MENDLOG_SECRET_FILE: /secret/cluster
  MENDLOG_ACCESS: ${MENDLOG_ACCESS:-tokens}
  # Prometheus and the published ports send tokens without TLS. That traffic stays on this machine.
  MENDLOG_TRANSPORT_PLAINTEXT: anywhere

services:
  # Generates a random cluster secret on the first start and keeps it afterwards. The secret is not in the
  # checkout or the environment, and only containers that mount the volume can read it.
  secret:
    image: mendlog
    pull_policy: never
    build: { context: .., dockerfile: ops/Dockerfile }
    entrypoint: [sh, -euc]
    command:
      - umask 077; [ -s /secret/cluster ] || { head -c 32 /dev/urandom | base64 >/secret/new; mv /secret/new /secret/cluster; }
    network_mode: none
    healthcheck: { disable: true }
    volumes: ["secret:/secret"]

  node1:
    <<: *mendlog
    environment: { <<: *environment, MENDLOG_ID: node1 }
    volumes: ["node1:/data", "secret:/secret:ro"]
  node2:
    <<: *mendlog
    environment: { <<: *environment, MENDLOG_ID: node2 }
    volumes: ["node2:/data", "secret:/secret:ro"]
  node3:
    <<: *mendlog
    environment: { <<: *environment, MENDLOG_ID: node3 }
    volumes: ["node3:/data", "secret:/secret:ro"]

  gateway:
    <<: *mendlog
    command: [gateway, --listen, "[::]:8080", "[::]:8084", "[::]:8085", "[::]:8086", "[::]:8087"]
    # CLI commands in this container call the gateway and authenticate with the secret.
    environment: { <<: *environment, MENDLOG_CLUSTER: "http://127.0.0.1:8080" }
    volumes: ["secret:/secret:ro"]
    ports:
      - "127.0.0.1:8080:8080"
      - "127.0.0.1:8084:8084"
      - "127.0.0.1:8085:8085"
      - "127.0.0.1:8086:8086"
      - "127.0.0.1:8087:8087"
    # Healthy only if it reaches a majority of nodes, not merely if the gateway responds.
    healthcheck: { test: [CMD, mendlog, probe, --ready] }

  # Creates an admin token and a scrape token. Prometheus runs as another user, so its token has its own volume.
  tokens:
    <<: *mendlog
    restart: "no"
    depends_on:
      gateway: { condition: service_healthy }
    environment: *environment
    entrypoint: [sh, -euc]
    command:
      - |
        mendlog token create --name admin --keep /secret/token \
          --read '*' --append '*' --put '*' --delete '*' --administer '*' --operate
        mendlog token create --name prometheus --keep /data/token --observe
        chmod 644 /data/token
    healthcheck: { disable: true }
    volumes: ["secret:/secret", "scrape:/data"]

  prometheus:
    <<: *service
    image: prom/prometheus:v3.13.0
    depends_on:
      tokens: { condition: service_completed_successfully }
    volumes:
      - ./prometheus/prometheus.containers.yml:/etc/prometheus/prometheus.yml:ro
      - ./prometheus/alerts.yml:/etc/prometheus/alerts.yml:ro
      - ./prometheus/targets.containers.yml:/etc/prometheus/targets.yml:ro
      - scrape:/scrape:ro
    ports: ["127.0.0.1:9090:9090"]

  grafana:
    <<: *service
    image: grafana/grafana:12.2.1
    environment:
      MENDLOG_DASHBOARDS: /dashboards
      GF_AUTH_ANONYMOUS_ENABLED: "true"
    volumes:
      - ./prometheus/datasource.containers.yml:/etc/grafana/provisioning/datasources/prometheus.yml:ro
      - ./grafana/provisioning/dashboards:/etc/grafana/provisioning/dashboards:ro
      - ./grafana/dashboards:/dashboards:ro
    ports: ["127.0.0.1:3000:3000"]

volumes:
  node1:
  node2:
  node3:
  scrape:
  secret:
