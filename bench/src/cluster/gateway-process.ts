/** A gateway process: `gateway-process.js OPTIONS`. Reports its URL, and exits with its parent. */
import { createGateway, type GatewayOptions } from '@mendlog/node';

const options: GatewayOptions = JSON.parse(process.argv[2] ?? '{}');
await using gateway = await createGateway(options);
process.send?.(gateway.urls[0]);
await new Promise((resolve) => process.once('disconnect', resolve));
