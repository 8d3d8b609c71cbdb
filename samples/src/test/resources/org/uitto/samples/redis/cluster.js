// Writes keys and jobs to the cluster with the given nodes. Halfway through, it waits for EOF on stdin while the test kills a leader.
const Redis = require('ioredis');

const COUNT = 60;

async function main() {
  const nodes = process.argv.slice(2).map((node) => ({ host: node.split(':')[0], port: Number(node.split(':')[1]) }));
  const redis = new Redis.Cluster(nodes, { maxRedirections: 600 });
  redis.on('error', () => {}); // ioredis retries automatically.

  await redis.xgroup('CREATE', 'ioredis', 'workers', '$', 'MKSTREAM');
  for (let i = 1; i <= COUNT; i++) {
    await redis.set(`ioredis-${i}`, i);
    await redis.xadd('ioredis', `${i}-0`, 'do', 'this').catch((error) => {
      if (!/equal or smaller/.test(error.message)) throw error; // That error means a retry after a lost reply.
    });
    if (i === COUNT / 2) {
      console.log('half written');
      await new Promise((resolve) => process.stdin.on('end', resolve).resume());
    }
  }

  let found = 0;
  for (let i = 1; i <= COUNT; i++) found += (await redis.get(`ioredis-${i}`)) === String(i) ? 1 : 0;
  console.log(`${found} of ${COUNT} keys found`);

  await redis.xreadgroup('GROUP', 'workers', 'w1', 'STREAMS', 'ioredis', '>');
  const [[, jobs]] = await redis.xreadgroup('GROUP', 'workers', 'w1', 'STREAMS', 'ioredis', '0');
  await redis.xack('ioredis', 'workers', ...jobs.map(([id]) => id));
  console.log(`jobs: ${jobs.length}, pending: ${(await redis.xpending('ioredis', 'workers'))[0]}`);
  redis.disconnect();
}

main().catch((failure) => {
  console.log(`failed: ${failure}`);
  process.exit(1);
});
