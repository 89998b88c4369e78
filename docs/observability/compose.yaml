# Shows a run in Grafana:
#
#   etcdsim run docs/observability/example.yaml --openmetrics run.om
#   RUN=$PWD/run.om docker compose -f docs/observability/compose.yaml up
#
# Then open http://127.0.0.1:3000. `docker compose ... down --volumes` removes everything again.
name: etcdsim

services:
  load:
    image: prom/prometheus:v2.53.0
    entrypoint: [promtool, tsdb, create-blocks-from, openmetrics, /run.om, /prometheus]
    volumes:
      - ${RUN:?set RUN to the file that --openmetrics has written}:/run.om:ro
      - data:/prometheus

  prometheus:
    image: prom/prometheus:v2.53.0
    command:
      - --config.file=/etc/prometheus/prometheus.yaml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=100y # the run may be dated long ago
    depends_on:
      load: { condition: service_completed_successfully }
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus.yaml:/etc/prometheus/prometheus.yaml:ro
      - ./alerts.yaml:/etc/prometheus/alerts.yaml:ro
      - data:/prometheus

  grafana:
    image: grafana/grafana:11.1.0
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Admin
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /dashboards/dashboard.json
    depends_on: [prometheus]
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./grafana/datasource.yaml:/etc/grafana/provisioning/datasources/etcdsim.yaml:ro
      - ./grafana/dashboards.yaml:/etc/grafana/provisioning/dashboards/etcdsim.yaml:ro
      - ./dashboard.json:/dashboards/dashboard.json:ro

volumes:
  data:
