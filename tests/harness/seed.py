"""The seed of tests that draw their faults or inputs. It is fixed, so that a commit always gets the same ones."""

import os

SEED = int(os.environ.get("MOLDAU_SEED", "1"))
