// Writes keys and jobs to the cluster whose nodes are the arguments. Halfway it waits for the end of its input: a leader is killed meanwhile.
const Redis = require('ioredis');

const COUNT = 60;

async function main() {
  const nodes = process.argv.slice(2).map((node) => ({ host: node.split(':')[0], port: Number(node.split(':')[1]) }));
  const redis = new Redis.Cluster(nodes, { maxRedirections: 600 });
  redis.on('error', () => {}); // It tries again by itself.

  await redis.xgroup('CREATE', 'ioredis', 'workers', '$', 'MKSTREAM');
  for (let i = 1; i <= COUNT; i++) {
    await redis.set(`ioredis-${i}`, i);
    await redis.xadd('ioredis', `${i}-0`, 'do', 'this').catch((refusal) => {
      if (!/equal or smaller/.test(refusal.message)) throw refusal; // Else it was sent twice, for want of an answer.
    });
    if (i === COUNT / 2) {
      console.log('half is written');
      await new Promise((resolve) => process.stdin.on('end', resolve).resume());
    }
  }

  let there = 0;
  for (let i = 1; i <= COUNT; i++) there += (await redis.get(`ioredis-${i}`)) === String(i) ? 1 : 0;
  console.log(`${there} of ${COUNT} keys are there`);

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
