/** `mendlog dev`: a local three-node cluster with persistent data, for application development. */
import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { makeDataDir } from '@mendlog/node/config';
import { readSecret } from '../common/secret.ts';
import { unlessAborted, untilStopped } from '../common/signals.ts';
import { MessagePrinter } from '../terminal/message-printer.ts';
import { ClusterProcesses, NODE_IDS } from './cluster-processes.ts';
import { type AccessFlags, devSecretFile, devToken, keepOutOfGit, settleAccess } from './dev-access.ts';
import { type LocalClusterOptions, localCluster } from './local-cluster-settings.ts';

const DATA_DEFAULT = 'mendlog-data';

export async function runDev(
  options: LocalClusterOptions & AccessFlags,
  signal: AbortSignal,
): Promise<number> {
  const local = await localCluster(options, signal);
  const dataDir = resolve(local.dataDir ?? DATA_DEFAULT);
  const isNew = !NODE_IDS.some((id) => existsSync(join(dataDir, id)));
  makeDataDir(dataDir);
  keepOutOfGit(dataDir);
  const tokens = options.tokens === true || local.access === 'tokens';
  const open = settleAccess(dataDir, { ...options, isNew, tokens });
  const hasSecret = readSecret(local.secretFile) !== undefined;
  const secretFile = hasSecret ? local.secretFile : devSecretFile(dataDir, { isNew, open });
  const env = { ...process.env, MENDLOG_ACCESS: open ? 'open' : 'tokens' };
  await using cluster = new ClusterProcesses({ ...local, dataDir, secretFile, env });
  await unlessAborted(signal, cluster.start());
  const keepsToken = !open || (options.openIfNew === true && (hasSecret || secretFile !== undefined));
  const token = keepsToken
    ? await unlessAborted(signal, devToken(cluster, { dataDir, secretFile }, signal))
    : undefined;
  cluster.isControlled = true;
  printInstructions(cluster, { dataDir, isNew, token: open ? undefined : token });
  await untilStopped(signal, { withStdin: false });
  throw signal.reason;
}

function printInstructions(
  cluster: ClusterProcesses,
  { dataDir, isNew, token }: { dataDir: string; isNew: boolean; token: string | undefined },
): void {
  const printer = new MessagePrinter();
  const folder = relative('', dataDir) || dataDir;
  const data = isNew ? 'is in' : 'was loaded from';
  const access =
    token === undefined
      ? {
          line: 'No token is needed: the cluster is open, and anyone on this machine has full access.\nTo close it, restart with --tokens.',
          option: '',
          variable: '',
          header: '',
        }
      : {
          line: `Sign in with this token, which is kept in ${join(folder, 'token')}:\n\n  ${token}`,
          option: `, token: '${token}'`,
          variable: ` MENDLOG_TOKEN=${token}`,
          header: ' -H "Authorization: Bearer $MENDLOG_TOKEN"',
        };
  printer.say(`Open ${cluster.gatewayUrl} to watch the cluster, and to kill a node.
${access.line}

Three nodes are up. Their data ${data} ${folder}, and persists across restarts.

  API      ${cluster.gatewayUrl}
  node1    ${cluster.nodeUrls.node1}
  node2    ${cluster.nodeUrls.node2}
  node3    ${cluster.nodeUrls.node3}

Save this as notes.mjs, and run it with node notes.mjs:

  import { createClient } from 'mendlog';
  const client = createClient({ nodes: ['${cluster.nodeUrls.node1}']${access.option} });
  await client.partition('notes').append('hello');
  for await (const { id, value } of client.partition('notes').scan()) console.log(id, value);
  await client.close();

Read the notes in a shell:

  export MENDLOG_CLUSTER=${cluster.gatewayUrl}${access.variable}
  npx --no mendlog scan notes
  curl $MENDLOG_CLUSTER/api/scan/notes${access.header}

Press Ctrl-C to stop the nodes.`);
}
