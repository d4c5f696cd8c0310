/** A gateway process: `gateway-process.ts OPTIONS CHECKOUT`. Reports its URL, and exits with its parent. */
import type { GatewayOptions } from '@mendlog/node';
import { importServer } from './checkout.ts';

const { createGateway } = await importServer(process.argv[3]);
const options: GatewayOptions = JSON.parse(process.argv[2] ?? '{}');
await using gateway = await createGateway(options);
process.send?.(gateway.urls[0]);
await new Promise((resolve) => process.once('disconnect', resolve));
