// A one-machine Kubernetes cluster in an enclosure. Needs `scripts/install-tools.sh docker kubernetes`.
import { CURL, ENGINES, type Enclosure } from './enclosure.ts';
import { LaggingDns } from './lagging-dns.ts';

const NETWORKS = {
  IPv4: { machine: '10.77.0.1', bits: 24, pods: '10.77.0.0/24', services: '10.96.0.0/16' },
  IPv6: { machine: 'fd77::1', bits: 64, pods: 'fd77::/64', services: 'fd96::/112' },
};
export type Family = keyof typeof NETWORKS;
type Network = (typeof NETWORKS)[Family];

const API = 'https://localhost:6443';
const TOKEN = 'administrator';
const KUBECONFIG = '--kubeconfig .kube/config';
const API_CURL = `${CURL} --cacert api.crt --oauth2-bearer ${TOKEN}`;
const RUNTIME = '/run/containerd/containerd.sock';
/** A deleted claim's volume is not used again, so its pod gets an empty one. */
const VOLUMES = 32;

export interface Kubernetes extends AsyncDisposable {
  /** The address at which pods reach the machine. */
  readonly address: string;
  readonly dns: LaggingDns;
}

/** `images` is an archive from `docker save`, which must include `sandbox:1`. */
export async function startKubernetes(
  enclosure: Enclosure,
  family: Family,
  images: string,
): Promise<Kubernetes> {
  const network = NETWORKS[family];
  const ip = family === 'IPv6' ? 'ip -6' : 'ip';
  await enclosure.run(`
    ip link add cni0 address 02:00:00:00:00:01 type bridge
    ip link set cni0 up
    ${ip} address add ${network.machine}/${network.bits} dev cni0 ${family === 'IPv6' ? 'nodad' : ''}
    ${ip} route add ${network.services} dev cni0`);
  await Promise.all([startRuntime(enclosure, network, images), startControlPlane(enclosure, network)]);
  startMachine(enclosure, network);
  await createVolumes(enclosure);
  await enclosure.until(
    'kubectl wait node/machine --for=condition=Ready && kubectl get serviceaccount default',
  );
  const dns = new LaggingDns(enclosure, network.machine, () => currentNames(enclosure));
  return { address: network.machine, dns, [Symbol.asyncDispose]: () => dns[Symbol.asyncDispose]() };
}

async function startRuntime(enclosure: Enclosure, { machine, pods }: Network, images: string): Promise<void> {
  const ipam = { type: 'host-local', ranges: [[{ subnet: pods, gateway: machine }]] };
  const bridge = { type: 'bridge', bridge: 'cni0', isDefaultGateway: true, hairpinMode: true, ipam };
  enclosure.write('cni/pods.conflist', { cniVersion: '0.4.0', name: 'pods', plugins: [bridge] });
  enclosure.write(
    'containerd.toml',
    `version = 2
    root = "${enclosure.path}/containerd"
    [plugins."io.containerd.grpc.v1.cri"]
    sandbox_image = "docker.io/library/sandbox:1"
    restrict_oom_score_adj = true
    disable_apparmor = true
    disable_hugetlb_controller = true
    cni = { bin_dir = "${ENGINES}/usr/lib/cni", conf_dir = "${enclosure.path}/cni" }`,
  );
  enclosure.serve('containerd', '--config containerd.toml');
  await enclosure.until(`test -S ${RUNTIME}`);
  await enclosure.run(`ctr --address ${RUNTIME} --namespace k8s.io images import ${images}`);
}

async function startControlPlane(enclosure: Enclosure, { machine, services }: Network): Promise<void> {
  enclosure.write('tokens.csv', `${TOKEN},admin,admin,system:masters\n`);
  enclosure.write('.kube/config', {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [
      { name: 'test', cluster: { server: API, 'certificate-authority': `${enclosure.path}/api.crt` } },
    ],
    users: [{ name: 'admin', user: { token: TOKEN } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'admin' } }],
    'current-context': 'test',
  });
  await enclosure.run(`
    chmod 600 .kube/config
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=api -addext subjectAltName=DNS:localhost -keyout api.key -out api.crt`);
  enclosure.serve('etcd', '--data-dir etcd --unsafe-no-fsync');
  enclosure.serve(
    'kube-apiserver',
    '--etcd-servers http://127.0.0.1:2379 --tls-cert-file api.crt --tls-private-key-file api.key',
    `--token-auth-file tokens.csv --authorization-mode RBAC --advertise-address ${machine}`,
    `--service-cluster-ip-range ${services} --kubelet-preferred-address-types InternalIP`,
    `--service-account-key-file api.key --service-account-signing-key-file api.key --service-account-issuer ${API}`,
  );
  await enclosure.until(`${API_CURL} ${API}/readyz`);
  const alone = `${KUBECONFIG} --leader-elect=false --secure-port 0`;
  enclosure.serve('kube-scheduler', alone);
  enclosure.serve(
    'kube-controller-manager',
    `${alone} --service-account-private-key-file api.key --root-ca-file api.crt --pvclaimbinder-sync-period 2s`,
  );
}

function startMachine(enclosure: Enclosure, { machine, pods }: Network): void {
  enclosure.write('kubelet.json', {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    containerRuntimeEndpoint: `unix://${RUNTIME}`,
    // Nothing outside the enclosure can connect.
    authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
    authorization: { mode: 'AlwaysAllow' },
    cgroupDriver: 'cgroupfs',
    failCgroupV1: false,
    failSwapOn: false,
    oomScoreAdj: 0,
    clusterDNS: [machine],
    clusterDomain: 'cluster.local',
    resolvConf: '',
    localStorageCapacityIsolation: false,
    imageGCHighThresholdPercent: 100,
    evictionHard: { 'nodefs.available': '0%', 'nodefs.inodesFree': '0%', 'imagefs.available': '0%' },
  });
  enclosure.serve(
    'kubelet',
    `${KUBECONFIG} --config kubelet.json --node-ip ${machine} --max-open-files $(ulimit -Hn)`,
    `--root-dir ${enclosure.path}/kubelet --cert-dir ${enclosure.path}/kubelet/pki`,
  );
  // Zero leaves a setting as it is.
  enclosure.serve(
    'kube-proxy',
    `${KUBECONFIG} --proxy-mode iptables --cluster-cidr ${pods} --bind-address ${machine} --oom-score-adj 0`,
    '--conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0',
  );
}

/** Root owns each volume, as it does a new disk, so pods can write to it only through their fsGroup. */
async function createVolumes(enclosure: Enclosure): Promise<void> {
  const here = { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'Exists' }] };
  const items = Array.from({ length: VOLUMES }, (_, i) => ({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: `volume-${i}` },
    spec: {
      capacity: { storage: '10Gi' },
      accessModes: ['ReadWriteOnce'],
      local: { path: `${enclosure.path}/volumes/${i}` },
      nodeAffinity: { required: { nodeSelectorTerms: [here] } },
    },
  }));
  const file = enclosure.write('volumes.json', { apiVersion: 'v1', kind: 'List', items });
  await enclosure.run(`mkdir -p volumes/{0..${VOLUMES - 1}}/lost+found; kubectl create --filename ${file}`);
}

interface Listed {
  readonly metadata: { name: string; namespace: string; labels: Record<string, string> };
  readonly spec: { clusterIP: string };
  readonly endpoints: { hostname?: string; addresses: string[]; conditions: { ready: boolean } }[] | null;
}

/** The names of Services, and of the pods of headless Services, as lines of a hosts file. */
async function currentNames(enclosure: Enclosure): Promise<string[]> {
  const list = async (path: string): Promise<Listed[]> =>
    JSON.parse(await enclosure.run(`${API_CURL} ${API}/${path}`)).items;
  const services = (await list('api/v1/services')).flatMap(({ metadata: { name, namespace }, spec }) =>
    spec.clusterIP === 'None' ? [] : `${spec.clusterIP} ${name}.${namespace}`,
  );
  const pods = (await list('apis/discovery.k8s.io/v1/endpointslices')).flatMap(({ metadata, endpoints }) =>
    (endpoints ?? [])
      .filter(({ hostname, conditions }) => hostname && conditions.ready)
      .map(
        ({ hostname, addresses }) =>
          `${addresses[0]} ${hostname}.${metadata.labels['kubernetes.io/service-name']}.${metadata.namespace}`,
      ),
  );
  return [...services, ...pods].map((line) => `${line}.svc.cluster.local`);
}
