"""The checks of ./dev release: each artifact in build/dist is tried outside the checkout."""
