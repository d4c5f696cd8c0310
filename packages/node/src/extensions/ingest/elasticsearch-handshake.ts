/** The responses that Elasticsearch's clients require before they send logs. None depends on the cluster. */

const CLUSTER = { cluster_name: 'mendlog' };
const LICENSE = { uid: 'mendlog', type: 'basic', mode: 'basic', status: 'active' };

const DOCUMENTS: ReadonlyMap<string, object> = new Map<string, object>([
  [
    '',
    {
      name: 'mendlog',
      ...CLUSTER,
      cluster_uuid: 'mendlog',
      // Clients choose their request format by the version, and some compare the flavor and the tagline.
      version: {
        number: '8.19.0',
        build_flavor: 'default',
        minimum_wire_compatibility_version: '7.17.0',
        minimum_index_compatibility_version: '7.0.0',
      },
      tagline: 'You Know, for Search',
    },
  ],
  ['_cat/health', [{ cluster: 'mendlog', status: 'green' }]],
  ['_cluster/health', { ...CLUSTER, status: 'green', timed_out: false }],
  ['_license', { license: LICENSE }],
  ['_xpack', { license: LICENSE, features: { ilm: { available: false, enabled: false } } }],
]);

/**
 * Matches the paths of templates, lifecycle policies, pipelines and data streams. Log shippers install these at
 * startup, and send nothing until that has succeeded.
 */
const SETUP = /^(?:_(?:index_|component_)?template|_ilm\/policy|_ingest\/pipeline|_data_stream)\/[^/]+$/;
/**
 * Matches the path of an index. Logstash creates the first index of its rollover alias, with a name such as
 * `<logstash-{now/d}-000001>`.
 */
const INDEX = /^(?:<.+>|[^_/][^/]*)$/;

/**
 * Returns the fixed response to a handshake request, or undefined if the request is not part of a handshake. `path` is
 * relative to /elasticsearch.
 */
export function handshakeResponse(method: string, path: string): object | undefined {
  // Bulk helpers end with a refresh. Acknowledged records are readable without one.
  if (/^(?:[^/]+\/)?_refresh$/.test(path)) return { _shards: { total: 1, successful: 1, failed: 0 } };
  if (method === 'GET') return SETUP.test(path) ? {} : DOCUMENTS.get(path);
  if (method === 'PUT' && INDEX.test(path)) return { acknowledged: true };
  return (method === 'PUT' || method === 'POST') && SETUP.test(path) ? { acknowledged: true } : undefined;
}
