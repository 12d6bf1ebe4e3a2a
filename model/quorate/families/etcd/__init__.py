"""etcd by itself, as below a Kubernetes control plane. Patroni builds on it."""
