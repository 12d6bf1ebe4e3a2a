"""Whether a cluster keeps running, counted from its votes. This is quick, and proves nothing."""
