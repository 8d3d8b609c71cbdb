"""A producer and a worker of Celery for ApplicationsTest. Arguments: producer or worker, then the addresses of the nodes."""
import itertools
import os
import sys
import time

from celery import Celery

role, *nodes = sys.argv[1:]
app = Celery("jobs", broker=";".join("sentinel://" + node for node in nodes))
app.conf.broker_transport_options = {"master_name": "redis"}
app.conf.task_acks_late = True
app.conf.worker_prefetch_multiplier = 1


def record(file, job):
    with open(file, "a") as lines:
        lines.write(f"{job}\n")


@app.task(name="job", bind=True)
def work(task, job):
    if job == 35 and task.request.retries == 0:
        raise task.retry(countdown=0.1)
    record("done", job)
    # The leader is killed during this job: Celery fetches with BRPOP, and cannot recover a job whose reply is lost.
    while job == 29 and not os.path.exists("killed"):
        time.sleep(0.01)


if role == "worker":
    app.worker_main(["worker", "--pool=solo", "--loglevel=warning"])
else:
    for job in itertools.takewhile(lambda _: not os.path.exists("stop"), itertools.count()):
        try:
            work.delay(job)
            record("acknowledged", job)
        except Exception as error:
            print(error)
        time.sleep(0.03)
