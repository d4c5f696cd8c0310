/** S3 servers on loopback, with one bucket and test credentials. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CreateBucketCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { freePorts } from '@mendlog/node/free-ports';
import { ServerProcess } from './server-process.ts';

export const BUCKET = 'logs';
const credentials = { accessKeyId: 'test-key', secretAccessKey: 'test-secret' };

export interface S3Server extends AsyncDisposable {
  readonly server: ServerProcess;
  readonly options: {
    readonly endpoint: string;
    readonly region: string;
    readonly credentials: typeof credentials;
  };
  /** The server's address and credentials for a child process, which then looks for credentials nowhere else. */
  readonly env: Readonly<Record<string, string>>;
}

/** SeaweedFS. It needs `weed` on the PATH. */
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
  const command = [
    'weed',
    'server',
    '-s3',
    `-dir=${dir}`,
    `-s3.config=${config}`,
    '-ip=127.0.0.1',
    '-ip.bind=127.0.0.1',
    '-master.telemetry=false',
    '-s3.port.iceberg=0',
    '-master.volumeSizeLimitMB=256',
    '-volume.max=32',
    ...listeners,
  ];
  return await serve(command, `127.0.0.1:${ports[0]}`);
}

/** Starts a local S3 server. It needs `rclone` on the PATH. */
export async function startRclone(folder: string): Promise<S3Server> {
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const key = `${credentials.accessKeyId},${credentials.secretAccessKey}`;
  return await serve(
    ['rclone', 'serve', 's3', folder, '--config=', `--addr=${address}`, `--auth-key=${key}`],
    address,
  );
}

async function serve(command: readonly string[], address: string): Promise<S3Server> {
  const options = { endpoint: `http://${address}`, region: 'us-east-1', credentials };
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
    AWS_ACCESS_KEY_ID: credentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey,
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  return { server, options, env, [Symbol.asyncDispose]: () => server.kill() };
}
