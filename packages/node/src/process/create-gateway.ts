/** `createGateway`: loads the gateway's code on first use. */
import { lazyModule } from '@mendlog/transport/file-descriptors';
import type { Gateway, GatewayOptions } from './gateway/gateway.ts';

const loadGateway = /* @__PURE__ */ lazyModule(() => import('./gateway/gateway.ts'));

/**
 * Starts a gateway, which serves the cluster's API but stores no data. Resolves once the gateway is
 * listening. Rejects with BAD_CONFIG, leaving nothing running.
 */
export async function createGateway(options: GatewayOptions): Promise<Gateway> {
  const given = { ...options };
  const { startGateway } = await loadGateway();
  return await startGateway(given);
}
