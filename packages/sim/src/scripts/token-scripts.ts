/** Scripts in which node c misses the revocation of a token. */
import { toMendlogError } from '@mendlog/core';
import { required, ScriptedCluster, type Scripts } from './scripted-cluster.ts';

const LEASE_MS = 1000;
const CONNECT_MS = 2000;

export const TOKEN_SCRIPTS: Scripts = {
  async 'a node that was down learns of a revocation'(world) {
    const s = await ScriptedCluster.start(world, 'abc', { node: { access: 'tokens' } });
    const token = await createToken(s);
    await s.stop('c', 'crash', 0);
    await token.revoke();
    await s.start('c', 0);
    const problem = async (): Promise<string | undefined> => {
      const code = await token.useAtC();
      return code === 'UNAUTHORIZED' ? undefined : `c responds to a revoked token with ${code}`;
    };
    await world.eventually('I16', problem, 10_000);
  },

  async 'a node that starts while cut off does not serve the tokens on its disk'(world) {
    // A lease would refuse the token too, and so hide the rule under test.
    const s = await ScriptedCluster.start(world, 'abc', { node: { access: 'tokens', tokenLeaseMs: 0 } });
    const token = await createToken(s);
    await s.stop('c', 'crash', 0);
    await token.revoke();
    s.cut('c', 'ab');
    await s.start('c', 0);
    s.expect('I18', (await token.useAtC()) !== 'ok', 'c serves a token that was revoked before it started');
  },

  async 'a node that is cut off stops serving tokens when its lease has passed'(world) {
    const s = await ScriptedCluster.start(world, 'abc', {
      node: { access: 'tokens', tokenLeaseMs: LEASE_MS },
    });
    const token = await createToken(s);
    s.cut('c', 'ab');
    await token.revoke();
    await s.sleep(LEASE_MS);
    s.expect('I18', (await token.useAtC()) !== 'ok', 'c serves a revoked token after its lease');
  },
};

interface ScriptedToken {
  /** Revokes the token through node a. */
  revoke(): Promise<unknown>;
  /** Calls c with the token, on a new connection. Resolves to `ok` or the error code. */
  useAtC(): Promise<string>;
}

/** Creates a token that c has stored and serves. */
async function createToken(s: ScriptedCluster): Promise<ScriptedToken> {
  const operator = s.connect('operator', 'a');
  const c = s.machine('c');
  const { id, token } = await operator.createToken('reader', { read: ['*'] });
  const useAtC = async (): Promise<string> => {
    const connection = s.cluster.connectTo(c, token);
    try {
      await connection.waitUntilOpen(CONNECT_MS);
      await connection.call.partitions.list.query({});
      return 'ok';
    } catch (thrown) {
      return toMendlogError(thrown).code;
    } finally {
      connection.close();
    }
  };
  await s.until('c has stored the token', () => c.disk.meta.tokens?.some((one) => one.id === id) === true);
  const code = await useAtC();
  required(code === 'ok', `c responds to the new token with ${code}`);
  return { revoke: () => operator.revokeToken(id), useAtC };
}
