// Runs ioredis operations against the server on the given port and prints one line per result.
const Redis = require('ioredis');

async function main() {
  const redis = new Redis(Number(process.argv[2]), '127.0.0.1');
  const print = (label, value) => console.log(`${label}: ${JSON.stringify(value)}`);

  print('set', await redis.set('colour', 'blue', 'EX', 60, 'NX'));
  print('again', await redis.set('colour', 'red', 'NX'));
  print('get', await redis.get('colour'));
  print('pipeline', await redis.pipeline().incr('count').incr('count').get('none').exec());
  print('multi', await redis.multi().hset('fruit', 'a', 'apple').hgetall('fruit').exec());
  print('buffer', await redis.getBuffer('colour'));

  await redis.xgroup('CREATE', 'jobs', 'workers', '$', 'MKSTREAM');
  const waiting = redis.duplicate();
  const job = waiting.xreadgroup('GROUP', 'workers', 'w1', 'BLOCK', 0, 'STREAMS', 'jobs', '>');
  await redis.xadd('jobs', '1-1', 'do', 'this');
  print('job', await job);
  print('acknowledged', await redis.xack('jobs', 'workers', '1-1'));
  print('pending', await redis.xpending('jobs', 'workers'));

  const listener = redis.duplicate();
  const received = new Promise((resolve) => listener.on('message', (channel, text) => resolve([channel, text])));
  await listener.subscribe('news');
  await redis.publish('news', 'good');
  print('received', await received);

  const names = [];
  for await (const batch of redis.scanStream()) names.push(...batch);
  print('scan', names.sort());
  for (const each of [redis, waiting, listener]) await each.quit();
}

main().catch((failure) => {
  console.log(`failed: ${failure}`);
  process.exit(1);
});
