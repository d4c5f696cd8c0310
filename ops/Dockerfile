# Runs a node (`serve`, the default) or a gateway (`gateway`). Environment variables: docs/configuration.md.
#
#   docker build --tag mendlog --file ops/Dockerfile .
#
# Both npm installations depend only on the manifests, so a change to the TypeScript downloads nothing. No install script
# has to run, because the native dependencies come prebuilt.
FROM node:26-bookworm-slim AS dependencies
WORKDIR /mendlog
COPY package.json package-lock.json ./
# The S3 and Kafka clients become ordinary dependencies. The peers that are omitted provide only types.
RUN npm pkg delete scripts devDependencies peerDependencies peerDependenciesMeta && \
  npm install --ignore-scripts --omit=peer @aws-sdk/client-s3@3.1204.0 @platformatic/kafka@2.20.0

FROM node:26-bookworm-slim AS tools
WORKDIR /checkout
COPY package.json package-lock.json ./
RUN npm ci --ignore-scripts

# The same Debian release as the final image, since the addon needs the glibc that it was built with.
FROM rust:1.100-slim-bookworm AS kernel
WORKDIR /crates
COPY crates .
RUN cargo build --release --locked --package mendlog-merkle-napi && \
  mv target/release/libmendlog_merkle_napi.so /addon.node && rm --recursive target

FROM tools AS build
COPY LICENSE THIRD-PARTY-NOTICES.txt README.md tsconfig*.json ./
COPY scripts scripts
COPY packages packages
RUN npm run prepare && node scripts/pack.mjs --no-native && tar --extract --file mendlog-*.tgz && \
  chmod +x package/dist/cli/main.js
COPY --from=kernel /addon.node .
# Loading the addon fails the build where a node would silently fall back to WebAssembly.
RUN install -D addon.node "package/dist/native/mendlog-merkle.linux-$(node --print process.arch)-gnu.node" && \
  node --eval "require('./package/dist/node/engine.js').loadKernel({ kind: 'native' })"

FROM node:26-bookworm-slim
COPY --from=dependencies /mendlog/node_modules /mendlog/node_modules
# A new volume inherits the owner of its mount point. The user `node` has the ID 1000.
RUN install --directory --owner=1000 --group=1000 /data /secret && \
  ln --symbolic ../mendlog/dist/cli/main.js /mendlog/node_modules/.bin/mendlog
COPY --from=build /checkout/package /mendlog/node_modules/mendlog
ENV PATH=/mendlog/node_modules/.bin:$PATH MENDLOG_DATA_DIR=/data MENDLOG_LISTEN=[::]:8080 MENDLOG_ACCESS=tokens
USER node
WORKDIR /data
VOLUME /data
EXPOSE 8080
# Liveness only: a node must not be replaced because its peers are down.
HEALTHCHECK --interval=5s --timeout=5s --start-period=30s CMD ["mendlog", "probe"]
# Exec form, so that SIGTERM reaches the node directly.
ENTRYPOINT ["mendlog"]
CMD ["serve"]
