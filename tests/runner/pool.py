"""Runs jobs in parallel, and shows their progress."""

import collections
import concurrent.futures
import pathlib
from collections.abc import Callable, Mapping, Sequence

from tests.harness import namespaces, ports
from tests.harness.usage import CPUS
from tests.runner.cache import Cache
from tests.runner.job import Job, Outcome, run
from tests.runner.results import Count

JOBS_PER_CPU = 3
PROGRESS_SECONDS = 15
# Jobs that count as several. The load of test_chaos does not slow down on a busy machine; its cluster falls behind.
WEIGHTS = {"tests/cluster/lab/test_chaos.py": 2}


def worker_count() -> int:
    """Most tests mostly wait. In a shared network each worker needs a range of ports."""
    return min(JOBS_PER_CPU * CPUS, ports.RANGES if namespaces.why_unavailable() else 16)


def next_job(pending: Sequence[Job], running: Sequence[Job], cpus: int = CPUS) -> Job | None:
    """Simulations never wait, so they get half of the processors while other tests remain, and then all."""
    if sum(WEIGHTS.get(job.name, 1) for job in running) >= JOBS_PER_CPU * cpus:
        return None
    simulation = next((job for job in pending if job.group == "sim"), None)
    other = next((job for job in pending if job.group != "sim"), None)
    max_simulations = max(cpus // 2, 1) if other else cpus
    return simulation if simulation and sum(job.group == "sim" for job in running) < max_simulations else other


def run_all(jobs: Sequence[Job], reports: pathlib.Path, environment: Mapping[str, str],
            progress: Callable[[str], None], cache: Cache | None) -> Count:
    reports.mkdir(parents=True, exist_ok=True)
    pending, idle = list(jobs), list(range(worker_count()))
    running: dict[concurrent.futures.Future[Outcome], tuple[Job, int]] = {}
    cpu_seconds: dict[str, float] = collections.defaultdict(float)
    total, run_job = Count(), cache.run if cache else run
    with concurrent.futures.ThreadPoolExecutor(len(idle)) as threads:
        while pending or running:
            while idle and (job := next_job(pending, [job for job, _ in running.values()])):
                pending.remove(job)
                worker = idle.pop()
                port_range = {ports.RANGE_VARIABLE: str(worker + 1)} if namespaces.why_unavailable() else {}
                running[threads.submit(run_job, job, reports, {**environment, **port_range})] = job, worker
            done, _ = concurrent.futures.wait(running, PROGRESS_SECONDS, concurrent.futures.FIRST_COMPLETED)
            if not done:
                progress(f"running {', '.join(job.name for job, _ in running.values())}")
            for future in done:
                job, worker = running.pop(future)
                idle.append(worker)
                outcome = future.result()
                total.add(outcome.count)
                cpu_seconds[job.group] += outcome.cpu_seconds
                progress(f"{len(jobs) - len(pending) - len(running)}/{len(jobs)} {_summary(job, outcome)}")
    progress(f"CPU time: {', '.join(f'{group} {seconds:.0f} s' for group, seconds in cpu_seconds.items())}")
    return total


def _summary(job: Job, outcome: Outcome) -> str:
    line = f"{job.name} ({outcome.count}; {outcome.seconds:.0f} s, CPU {outcome.cpu_seconds:.0f} s)"
    return f"FAILED {line}\n{outcome.output}" if outcome.count.failed else f"ok {line}"
