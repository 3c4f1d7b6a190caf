// With the argument `worker`, process BullMQ jobs. Otherwise, enqueue them.
import { Queue, Worker } from "bullmq";
import { NAME, REDIS_URL, log, record, repeat } from "./progress.js";

const options = { connection: { url: REDIS_URL } };
if (process.argv[2] === "worker") {
  new Worker(NAME, async (job) => record(job.data.began), options).on("error", log);
} else {
  const queue = new Queue(NAME, options).on("error", log);
  await repeat((began) => queue.add("record", { began }));
}
