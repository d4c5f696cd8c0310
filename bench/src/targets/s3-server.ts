/** SeaweedFS on loopback, with one bucket and test credentials. It needs `weed` on the PATH. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CreateBucketCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { freePorts } from '@mendlog/node/free-ports';
import { ServerProcess } from './server-process.js';

export const BUCKET = 'logs';
const credentials = { accessKeyId: 'test-key', secretAccessKey: 'test-secret' };

export interface S3Server extends AsyncDisposable {
  readonly server: ServerProcess;
  readonly options: {
    readonly endpoint: string;
    readonly region: string;
    readonly credentials: typeof credentials;
  };
  /** The same for a child process, which then looks for credentials nowhere else. */
  readonly env: Readonly<Record<string, string>>;
}

export async function startS3(folder: string): Promise<S3Server> {
  const ports = await freePorts(8);
  const [dir, config] = [join(folder, 's3'), join(folder, 's3.json')];
  mkdirSync(dir);
  const { accessKeyId: accessKey, secretAccessKey: secretKey } = credentials;
  const identity = { name: 'tester', credentials: [{ accessKey, secretKey }], actions: ['Admin'] };
  writeFileSync(config, JSON.stringify({ identities: [identity] }));
  const listeners = ['s3', 'master', 'volume', 'filer'].flatMap((part, i) => [
    `-${part}.port=${ports[2 * i]}`,
    `-${part}.port.grpc=${ports[2 * i + 1]}`,
  ]);
  const options = { endpoint: `http://127.0.0.1:${ports[0]}`, region: 'us-east-1', credentials };
  const command = [
    ...[
      'weed',
      'server',
      '-s3',
      `-dir=${dir}`,
      `-s3.config=${config}`,
      '-ip=127.0.0.1',
      '-ip.bind=127.0.0.1',
    ],
    ...[
      '-master.telemetry=false',
      '-s3.port.iceberg=0',
      '-master.volumeSizeLimitMB=256',
      '-volume.max=32',
      ...listeners,
    ],
  ];
  const server = new ServerProcess(command, async () => {
    const client = new S3Client({ ...options, forcePathStyle: true, maxAttempts: 1 });
    await client.send(new CreateBucketCommand({ Bucket: BUCKET })).catch(() => undefined);
    await client
      .send(new PutObjectCommand({ Bucket: BUCKET, Key: 'ready', Body: 'ready' }))
      .finally(() => client.destroy());
  });
  await server.start();
  const env = {
    AWS_ENDPOINT_URL: options.endpoint,
    AWS_ACCESS_KEY_ID: accessKey,
    AWS_SECRET_ACCESS_KEY: secretKey,
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  return { server, options, env, [Symbol.asyncDispose]: () => server.kill() };
}
