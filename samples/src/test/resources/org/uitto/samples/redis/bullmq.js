// A producer and a worker of BullMQ for ApplicationsTest. Arguments: producer or worker, then the addresses of the nodes.
const fs = require('fs');
const { setTimeout: sleep } = require('timers/promises');
const { Queue, Worker } = require('bullmq');

const [role, ...nodes] = process.argv.slice(2);
const sentinels = nodes.map(node => ({ host: node.split(':')[0], port: Number(node.split(':')[1]) }));
const connection = { sentinels, name: 'redis' };

async function produce() {
  const queue = new Queue('jobs', { connection }).on('error', error => console.log(error.message));
  for (let id = 0; !fs.existsSync('stop'); id++) {
    try {
      await queue.add('job', { id }, { attempts: 3, delay: id % 5 === 0 ? 100 : 0, priority: id % 3 });
      fs.appendFileSync('acknowledged', `${id}\n`);
    } catch (error) {
      console.log(error.message);
    }
    await sleep(5);
  }
  await queue.close();
}

async function work(job) {
  if (job.data.id % 7 === 0 && job.attemptsMade === 0) {
    throw new Error('The first attempt fails.');
  }
  fs.appendFileSync('done', `${job.data.id}\n`);
}

if (role === 'producer') {
  produce();
} else {
  // A job whose delivery is lost counts as stalled. The defaults would take a minute to deliver it again.
  const options = { connection, concurrency: 4, lockDuration: 2000, stalledInterval: 1000, maxStalledCount: 100 };
  new Worker('jobs', work, options).on('error', error => console.log(error.message));
}
