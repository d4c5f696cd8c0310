// A Docker engine in an enclosure, with stand-ins for the base images, so that ops/Dockerfile builds without a network.
import { join } from 'node:path';
import { ROOT } from '../../system/support/project.ts';
import { CACHE, type Enclosure } from './enclosure.ts';

/** The sources of the release from which the tests upgrade. */
export const PREVIOUS_RELEASE = join(CACHE, 'previous-release');
export const BASE_IMAGE = 'node:26-bookworm-slim';
const RUST_IMAGE = 'rust:1.100-slim-bookworm';
/** Set ENGINE_DATA to a directory to keep the built layers between runs. */
const { ENGINE_DATA = 'docker' } = process.env;

export async function startDocker(enclosure: Enclosure): Promise<void> {
  // Without CAP_SYS_RESOURCE, a process can neither lower its OOM score nor raise a hard limit.
  enclosure.serve(
    'dockerd',
    `--host $DOCKER_HOST --data-root $(realpath ${ENGINE_DATA}) --storage-driver overlay2`,
    '--oom-score-adjust 0 --default-ulimit nofile=$(ulimit -Hn)',
  );
  await enclosure.until('docker info');
}

/** Builds `mendlog:previous` and `mendlog:current`. */
export async function buildImages(enclosure: Enclosure): Promise<void> {
  // conda-forge's OpenSSL would look for its settings in the directory where it was installed.
  enclosure.write(
    'Dockerfile.base',
    `FROM debian-with-node
    ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin OPENSSL_CONF=/dev/null
    COPY cache /npm/cache
    COPY npmrc /usr/local/etc/npmrc`,
  );
  await enclosure.run(`
    docker image inspect debian-with-node >/dev/null || docker import ${CACHE}/base-image/root.tar debian-with-node
    docker image inspect ${RUST_IMAGE} >/dev/null || docker import ${CACHE}/rust-image/root.tar ${RUST_IMAGE}
    docker build --tag ${BASE_IMAGE} --file Dockerfile.base ${CACHE}/image-npm
    docker build --tag mendlog:previous --file ${PREVIOUS_RELEASE}/ops/Dockerfile ${PREVIOUS_RELEASE}
    docker build --tag mendlog:current --file ${ROOT}/ops/Dockerfile ${ROOT}`);
}
