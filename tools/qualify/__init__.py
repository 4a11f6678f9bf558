"""./dev qualify: all long tests on one commit."""
