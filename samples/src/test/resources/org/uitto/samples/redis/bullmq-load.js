// Adds jobs to a BullMQ queue while a worker processes them, and prints the jobs per second. Arguments: port, seconds.
const { Queue, Worker } = require('bullmq');

const CONCURRENCY = 64;
const MAX_BACKLOG = 1000;
const connection = { host: '127.0.0.1', port: Number(process.argv[2]) };
const millis = Number(process.argv[3]) * 1000;

async function main() {
  const queue = new Queue('load', { connection, defaultJobOptions: { removeOnComplete: true } });
  await queue.obliterate({ force: true });
  let added = 0;
  let completed = 0;
  const worker = new Worker('load', async () => {}, { connection, concurrency: CONCURRENCY });
  worker.on('completed', () => completed++);
  await worker.waitUntilReady();
  const start = performance.now();
  await Promise.all(Array.from({ length: CONCURRENCY }, async () => {
    while (performance.now() - start < millis) {
      await (added - completed < MAX_BACKLOG ? queue.add('job', { id: added++ }) : new Promise(done => setTimeout(done, 1)));
    }
  }));
  console.log(completed * 1000 / (performance.now() - start));
  await worker.close();
  await queue.close();
}

main();
