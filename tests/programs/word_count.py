#!/usr/bin/env python3
"""./dev program word-count: Kafka Streams counts words, exactly once, while brokers are killed.

    ./dev program word-count --minutes 10        exit code 0: every count is correct; 1: problems were found and printed

Every ten seconds one of three brokers, chosen by the seed, is killed (-9) and restarted.
"""

import queue
import subprocess
import sys
import threading
import time

from tests.programs import session

LINES_PER_SECOND = 200
POLL_SECONDS = 0.5


class WordCount(session.Session):
    topics = ("lines", "counts", "word-count-words-repartition", "word-count-store-changelog",
              "__consumer_offsets", "__transaction_state")

    def start_judge(self) -> None:
        seconds = 60 * self.options.minutes
        lines = self.options.lines or int(seconds * LINES_PER_SECOND)
        self.judge = self.run_java("judge.log", "moldau.Judge", self.nodes.addresses(), self.options.seed, lines,
                                   seconds, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.judge_lines: queue.SimpleQueue[str] = queue.SimpleQueue()
        self.listener = threading.Thread(target=self.listen, daemon=True)
        self.listener.start()

    def listen(self) -> None:
        for line in self.judge.stdout or ():
            self.report(line.rstrip("\n"))
            self.judge_lines.put(line.rstrip("\n"))
        self.judge_lines.put("")

    def wait_for_line(self, expected: str, seconds: float) -> bool:
        """Whether the judge prints that line within `seconds`. Raises session.CheckFailed if it exits first."""
        deadline = time.monotonic() + seconds
        while True:
            try:
                line = self.judge_lines.get(timeout=max(0.0, deadline - time.monotonic()))
            except queue.Empty:
                return False
            if line == expected:
                return True
            if not line:
                raise session.CheckFailed(f"the judge has ended with exit code {self.judge.wait()}")

    def start_instance(self, index: int) -> subprocess.Popen[str]:
        return self.run_java(f"word-count-{index}.log", "moldau.WordCount", self.nodes.addresses(),
                             self.folder / f"state-{index}", self.options.protocol, stdout=subprocess.DEVNULL)

    def check_program(self) -> None:
        for instance in self.instances:
            if (code := instance.poll()) is not None:
                raise session.CheckFailed(f"the word count has ended by itself, with exit code {code}")

    def kill_program(self) -> None:
        index = self.random.randrange(len(self.instances))
        self.report(f"killing instance {index} of the word count")
        self.instances[index].kill()
        self.instances[index].wait()
        self.instances[index] = self.start_instance(index)

    def kill(self) -> None:
        if self.options.kill_program and self.random.random() < 0.3:
            self.kill_program()
        else:
            self.kill_broker()

    def act(self) -> bool:
        self.start_judge()
        if not self.wait_for_line("ready", session.END_SECONDS):
            raise session.CheckFailed("the topics can't be made")
        self.instances = [self.start_instance(index) for index in range(self.options.instances)]
        while not self.wait_for_line("counted", POLL_SECONDS):
            self.check_program()
            if self.time_to_kill():
                self.kill()
        for instance in self.instances:
            instance.terminate()
            instance.wait(session.END_SECONDS)
        self.report("the word count has ended; everything is read once more")
        assert self.judge.stdin
        self.judge.stdin.write("\n")
        self.judge.stdin.close()
        code = self.judge.wait(session.END_SECONDS)
        self.listener.join()
        return code == 0


if __name__ == "__main__":
    parser = session.parser((__doc__ or "").splitlines()[0])
    parser.add_argument("--lines", type=int, help=f"of five words; default: {LINES_PER_SECOND} a second")
    parser.add_argument("--kill-program", action="store_true", help="now and then the word count instead")
    parser.add_argument("--protocol", choices=["classic", "streams"], default="classic", help="its group.protocol")
    parser.add_argument("--instances", type=int, default=1, help="several have standby tasks in a streams group")
    sys.exit(session.run(WordCount, parser.parse_args()))
