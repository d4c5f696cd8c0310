# A node or a gateway, by the command: `serve` (the default) or `gateway`. Settings come as variables: docs/configuration.md.
#
#   docker build --tag mendlog --file ops/Dockerfile .
FROM node:24-bookworm-slim AS build
WORKDIR /checkout
COPY . .
# Without peer dependencies, since the only one is the compiler of TypeScript, for its types.
RUN npm run pack -- /package && npm install --omit=peer --prefix /mendlog /package/mendlog-*.tgz

FROM node:24-bookworm-slim
COPY --from=build /mendlog /mendlog
# A new volume takes the owner of the folder that it is mounted on.
RUN install --directory --owner=node --group=node /data /secret
ENV PATH=/mendlog/node_modules/.bin:$PATH MENDLOG_DATA_DIR=/data MENDLOG_LISTEN=0.0.0.0:8080 MENDLOG_ACCESS=tokens
USER node
WORKDIR /data
VOLUME /data
EXPOSE 8080
# Any answer will do: a node whose peers are away is not to be replaced as well.
HEALTHCHECK --interval=5s --timeout=5s --start-period=30s \
  CMD ["node", "--eval", "fetch('http://127.0.0.1:8080/api/health').then(() => process.exit())"]
# Without a shell between them, SIGTERM reaches the node.
ENTRYPOINT ["mendlog"]
CMD ["serve"]
