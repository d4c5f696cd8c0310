# Runs a node (`serve`, the default) or a gateway (`gateway`). Environment variables: docs/configuration.md.
#
#   docker build --tag mendlog --file ops/Dockerfile .
FROM node:24-bookworm-slim AS build
WORKDIR /checkout
COPY . .
# Omit peer dependencies: the only one is the TypeScript compiler, which is needed only for types.
RUN npm run pack -- /package && npm install --omit=peer --prefix /mendlog /package/mendlog-*.tgz

FROM node:24-bookworm-slim
COPY --from=build /mendlog /mendlog
# A new volume inherits the owner of its mount point.
RUN install --directory --owner=node --group=node /data /secret
ENV PATH=/mendlog/node_modules/.bin:$PATH MENDLOG_DATA_DIR=/data MENDLOG_LISTEN=0.0.0.0:8080 MENDLOG_ACCESS=tokens
USER node
WORKDIR /data
VOLUME /data
EXPOSE 8080
# Liveness only: a node must not be replaced because its peers are down.
HEALTHCHECK --interval=5s --timeout=5s --start-period=30s \
  CMD ["node", "--eval", "fetch('http://127.0.0.1:8080/livez').then(({ ok }) => process.exit(ok ? 0 : 1))"]
# Exec form, so that SIGTERM reaches the node directly.
ENTRYPOINT ["mendlog"]
CMD ["serve"]
